- apiVersion: v1
  kind: ServiceAccount
  metadata:
    name: kube-vip
    namespace: kube-system
    labels:
      app.kubernetes.io/name: kube-vip
      app.kubernetes.io/component: virtual-address
      app.kubernetes.io/part-of: k3s
      app.kubernetes.io/version: v1.3.3
      app.kubernetes.io/managed-by: bramble
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata:
    name: kube-vip
    namespace: kube-system
    labels:
      app.kubernetes.io/name: kube-vip
      app.kubernetes.io/component: virtual-address
      app.kubernetes.io/part-of: k3s
      app.kubernetes.io/version: v1.3.3
      app.kubernetes.io/managed-by: bramble
  rules:
    - apiGroups: [ coordination.k8s.io ]
      resources: [ leases ]
      verbs: [ get, list, watch, create, update, patch ]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata:
    name: kube-vip
    namespace: kube-system
    labels:
      app.kubernetes.io/name: kube-vip
      app.kubernetes.io/component: virtual-address
      app.kubernetes.io/part-of: k3s
      app.kubernetes.io/version: v1.3.3
      app.kubernetes.io/managed-by: bramble
  roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: kube-vip }
  subjects: [ { kind: ServiceAccount, name: kube-vip, namespace: kube-system } ]
- apiVersion: apps/v1
  kind: DaemonSet
  metadata:
    name: kube-vip
    namespace: kube-system
    labels:
      app.kubernetes.io/name: kube-vip
      app.kubernetes.io/component: virtual-address
      app.kubernetes.io/part-of: k3s
      app.kubernetes.io/version: v1.3.3
      app.kubernetes.io/managed-by: bramble
  spec:
    selector: { matchLabels: { app.kubernetes.io/name: kube-vip } }
    updateStrategy: { type: RollingUpdate, rollingUpdate: { maxUnavailable: 1 } }
    template:
      metadata:
        labels:
          app.kubernetes.io/name: kube-vip
          app.kubernetes.io/component: virtual-address
          app.kubernetes.io/part-of: k3s
          app.kubernetes.io/version: v1.3.3
          app.kubernetes.io/managed-by: bramble
      spec:
        serviceAccountName: kube-vip
        hostNetwork: true
        securityContext: { seccompProfile: { type: RuntimeDefault } }
        priorityClassName: system-node-critical
        nodeSelector: { node-role.kubernetes.io/control-plane: "true" }
        tolerations: [ { effect: NoSchedule, operator: Exists }, { effect: NoExecute, operator: Exists } ]
        containers:
          - name: kube-vip
            image: ghcr.io/kube-vip/kube-vip:v1.3.3
            imagePullPolicy: IfNotPresent
            args: [ manager ]
            env:
              - { name: vip_arp, value: "true" }
              - { name: port, value: "6443" }
              - { name: address, value: 10.69.1.10 }
              - { name: vip_subnet, value: "32" }
              - { name: cp_enable, value: "true" }
              - { name: cp_namespace, value: kube-system }
              - { name: svc_enable, value: "false" }
              - { name: vip_leaderelection, value: "true" }
              - { name: vip_leasename, value: plndr-cp-lock }
              - { name: vip_leaseduration, value: "10" }
              - { name: vip_renewdeadline, value: "7" }
              - { name: vip_retryperiod, value: "1" }
              - { name: KUBERNETES_SERVICE_HOST, value: 127.0.0.1 }
              - { name: KUBERNETES_SERVICE_PORT, value: "6443" }
              - { name: prometheus_server, value: :2112 }
            resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 96Mi } }
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ], add: [ NET_ADMIN, NET_RAW ] } }
            readinessProbe: { httpGet: { path: /metrics, port: 2112 }, periodSeconds: 10 }
            livenessProbe:
              httpGet: { path: /metrics, port: 2112 }
              initialDelaySeconds: 30
              periodSeconds: 20
              failureThreshold: 6
