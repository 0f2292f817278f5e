# kubelet's own rights do not cover what k3s has kube-proxy, the network policy controller and the
# provisioner do; here the node's one certificate is for all of it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: stand-in-node }
rules:
  - apiGroups: ["", discovery.k8s.io, networking.k8s.io]
    resources:
      [
        nodes,
        pods,
        namespaces,
        services,
        persistentvolumeclaims,
        persistentvolumes,
        endpointslices,
        networkpolicies,
        servicecidrs,
      ]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [create, delete]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [create, patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: stand-in-node }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: stand-in-node }
subjects: [{ apiGroup: rbac.authorization.k8s.io, kind: Group, name: system:nodes }]
