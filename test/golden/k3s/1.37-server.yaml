node-name: pi-1
node-ip: 10.69.1.11
kubelet-arg:
  - streaming-connection-idle-timeout=5m
  - tls-cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305
  - pod-max-pids=4096
protect-kernel-defaults: true
token-file: /etc/rancher/k3s/server-token
agent-token-file: /etc/rancher/k3s/agent-token
tls-san:
  - 10.69.1.10
disable:
  - servicelb
  - traefik
  - gateway-api-crd
flannel-backend: vxlan
cluster-cidr: 10.42.0.0/16
service-cidr: 10.43.0.0/16
write-kubeconfig-mode: "0600"
secrets-encryption: true
kube-apiserver-arg:
  - enable-admission-plugins=NodeRestriction,EventRateLimit
  - admission-control-config-file=/etc/rancher/k3s/admission.yaml
  - audit-policy-file=/etc/rancher/k3s/audit-policy.yaml
  - audit-log-path=/var/lib/rancher/k3s/server/logs/audit.log
  - audit-log-maxage=30
  - audit-log-maxbackup=10
  - audit-log-maxsize=20
  - service-account-extend-token-expiration=false
  - default-not-ready-toleration-seconds=30
  - default-unreachable-toleration-seconds=30
kube-controller-manager-arg:
  - terminated-pod-gc-threshold=100
etcd-expose-metrics: true
etcd-snapshot-schedule-cron: 0 */6 * * *
etcd-snapshot-retention: 12
etcd-snapshot-compress: true
