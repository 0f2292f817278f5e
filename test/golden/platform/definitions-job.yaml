metadata:
  name: traefik-definitions
  labels:
    app.kubernetes.io/name: traefik-definitions
    app.kubernetes.io/component: definitions
    app.kubernetes.io/part-of: traefik
    app.kubernetes.io/version: 43.4.0
    app.kubernetes.io/managed-by: pulumi
  annotations: { description: Applies the custom resource definitions of traefik, pulumi.com/replaceUnready: "true" }
  namespace: traefik
spec:
  backoffLimit: 6
  template:
    metadata:
      labels:
        app.kubernetes.io/name: traefik-definitions
        app.kubernetes.io/component: definitions
        app.kubernetes.io/part-of: traefik
        app.kubernetes.io/version: 43.4.0
        app.kubernetes.io/managed-by: pulumi
    spec:
      restartPolicy: OnFailure
      serviceAccountName: traefik-definitions
      automountServiceAccountToken: true
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        fsGroup: 65534
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        - resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 128Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ ALL ] } }
          name: fetch
          image: docker.io/alpine/helm:4.3.2
          command:
            - sh
            - /scripts/fetch-definitions.sh
            - /work
            - oci://ghcr.io/traefik/helm/traefik
            - 43.4.0
            - "-"
            - ingressroutes.traefik.io
            - ingressroutetcps.traefik.io
            - ingressrouteudps.traefik.io
            - middlewares.traefik.io
            - middlewaretcps.traefik.io
            - serverstransports.traefik.io
            - serverstransporttcps.traefik.io
            - tlsoptions.traefik.io
            - tlsstores.traefik.io
            - traefikservices.traefik.io
          env:
            - { name: HELM_CACHE_HOME, value: /tmp/helm }
            - { name: HELM_CONFIG_HOME, value: /tmp/helm }
            - { name: HELM_DATA_HOME, value: /tmp/helm }
          volumeMounts:
            - { name: work, mountPath: /work }
            - { name: temporary, mountPath: /tmp }
            - { name: files, readOnly: true, mountPath: /scripts }
            - { name: files, readOnly: true, mountPath: /chart }
      containers:
        - resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 128Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ ALL ] } }
          name: apply
          image: registry.k8s.io/kubectl:v1.37.4
          command: [ kubectl ]
          args: [ apply, --server-side, --force-conflicts, --field-manager, bramble, --filename, /work ]
          env: [ { name: HOME, value: /tmp } ]
          volumeMounts: [ { name: work, mountPath: /work }, { name: temporary, mountPath: /tmp } ]
      volumes:
        - { name: work, emptyDir: {} }
        - { name: temporary, emptyDir: {} }
        - { name: files, configMap: { name: traefik-definitions } }
