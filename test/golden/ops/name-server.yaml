- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: name-server
    namespace: ops
    labels:
      app.kubernetes.io/name: name-server
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: dns
      app.kubernetes.io/version: 1.15.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Tells devices in the LAN the address of the apps' names }
  data:
    etc_coredns_Corefile: |
      bramble.home.arpa {
        file /etc/coredns/zone
      }
      . {
        forward . 1.1.1.1 9.9.9.9
        cache
        errors
      }
    etc_coredns_zone: |
      $ORIGIN bramble.home.arpa.
      $TTL 60
      @ IN SOA ns hostmaster 1 3600 600 86400 60
      @ IN A 10.69.1.150
      * IN A 10.69.1.150
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: name-server
    namespace: ops
    labels:
      app.kubernetes.io/name: name-server
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: dns
      app.kubernetes.io/version: 1.15.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Tells devices in the LAN the address of the apps' names }
  spec:
    replicas: 2
    revisionHistoryLimit: 3
    strategy: { type: RollingUpdate, rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
    selector: { matchLabels: { app.kubernetes.io/name: name-server, app.kubernetes.io/part-of: ops } }
    template:
      metadata:
        labels:
          app.kubernetes.io/name: name-server
          app.kubernetes.io/part-of: ops
          app.kubernetes.io/component: dns
          app.kubernetes.io/version: 1.15.0
        annotations: { checksum/config: 82107aa7a7410ae9 }
      spec:
        serviceAccountName: name-server
        automountServiceAccountToken: false
        enableServiceLinks: false
        terminationGracePeriodSeconds: 60
        securityContext:
          runAsNonRoot: true
          runAsUser: 65532
          runAsGroup: 65532
          fsGroup: 65532
          fsGroupChangePolicy: OnRootMismatch
          seccompProfile: { type: RuntimeDefault }
        topologySpreadConstraints:
          - maxSkew: 1
            topologyKey: kubernetes.io/hostname
            whenUnsatisfiable: ScheduleAnyway
            labelSelector: { matchLabels: { app.kubernetes.io/name: name-server, app.kubernetes.io/part-of: ops } }
            matchLabelKeys: [ pod-template-hash ]
        tolerations:
          - key: node.kubernetes.io/not-ready
            operator: Exists
            effect: NoExecute
            tolerationSeconds: 30
          - key: node.kubernetes.io/unreachable
            operator: Exists
            effect: NoExecute
            tolerationSeconds: 30
        containers:
          - name: name-server
            image: docker.io/rancher/mirrored-coredns-coredns:1.15.0
            imagePullPolicy: IfNotPresent
            args: [ -conf, /etc/coredns/Corefile ]
            ports:
              - { name: dns-tcp, containerPort: 53, protocol: TCP }
              - { name: dns, containerPort: 53, protocol: UDP }
            resources: { requests: { cpu: 10m, memory: 64Mi }, limits: { memory: 128Mi } }
            terminationMessagePolicy: FallbackToLogsOnError
            startupProbe: { tcpSocket: { port: dns-tcp }, periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 120 }
            livenessProbe: { tcpSocket: { port: dns-tcp }, periodSeconds: 30, timeoutSeconds: 10, failureThreshold: 5 }
            readinessProbe: { tcpSocket: { port: dns-tcp }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3 }
            securityContext:
              allowPrivilegeEscalation: false
              capabilities: { drop: [ ALL ], add: [ NET_BIND_SERVICE ] }
              readOnlyRootFilesystem: true
            volumeMounts:
              - name: files
                mountPath: /etc/coredns/Corefile
                subPath: etc_coredns_Corefile
                readOnly: true
              - { name: files, mountPath: /etc/coredns/zone, subPath: etc_coredns_zone, readOnly: true }
            lifecycle: { preStop: { sleep: { seconds: 5 } } }
        volumes: [ { name: files, configMap: { name: name-server } } ]
- apiVersion: v1
  kind: Service
  metadata:
    name: name-server
    namespace: ops
    labels:
      app.kubernetes.io/name: name-server
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: dns
      app.kubernetes.io/version: 1.15.0
      app.kubernetes.io/managed-by: pulumi
    annotations:
      description: Tells devices in the LAN the address of the apps' names
      pulumi.com/skipAwait: "true"
      metallb.io/loadBalancerIPs: 10.69.1.151
  spec:
    type: LoadBalancer
    allocateLoadBalancerNodePorts: false
    selector:
      app.kubernetes.io/name: name-server
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: dns
    ports:
      - { name: dns-tcp, port: 53, targetPort: dns-tcp, protocol: TCP }
      - { name: dns, port: 53, targetPort: dns, protocol: UDP }
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    name: name-server
    namespace: ops
    labels:
      app.kubernetes.io/name: name-server
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: dns
      app.kubernetes.io/version: 1.15.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Tells devices in the LAN the address of the apps' names }
  spec:
    podSelector: { matchLabels: { app.kubernetes.io/name: name-server, app.kubernetes.io/part-of: ops } }
    policyTypes: [ Ingress, Egress ]
    ingress: [ { ports: [ { port: 53, protocol: TCP }, { port: 53, protocol: UDP } ] } ]
    egress:
      - to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
        ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
      - to:
          - ipBlock:
              cidr: 0.0.0.0/0
              except: [ 10.0.0.0/8, 100.64.0.0/10, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16 ]
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    name: name-server
    namespace: ops
    labels:
      app.kubernetes.io/name: name-server
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: dns
      app.kubernetes.io/version: 1.15.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Tells devices in the LAN the address of the apps' names }
  spec:
    maxUnavailable: 1
    selector:
      matchLabels:
        app.kubernetes.io/name: name-server
        app.kubernetes.io/part-of: ops
        app.kubernetes.io/component: dns
    unhealthyPodEvictionPolicy: AlwaysAllow
