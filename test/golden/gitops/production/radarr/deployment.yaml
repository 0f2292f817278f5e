# Written by `bramble gitops render --stack production`: change the stack file instead.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: radarr
  namespace: media
  labels:
    app.kubernetes.io/component: library-manager
    app.kubernetes.io/managed-by: argocd
    app.kubernetes.io/name: radarr
    app.kubernetes.io/part-of: media-stack
    app.kubernetes.io/version: 7.1.2.11103-ls333
  annotations:
    argocd.argoproj.io/sync-wave: "2"
    description: Finds films, has them downloaded and files them in the library
    link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
spec:
  replicas: 1
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: radarr
      app.kubernetes.io/part-of: media-stack
  strategy:
    type: Recreate
  template:
    metadata:
      annotations:
        checksum/config: a67d6569a846a340
      labels:
        app.kubernetes.io/component: library-manager
        app.kubernetes.io/name: radarr
        app.kubernetes.io/part-of: media-stack
        app.kubernetes.io/version: 7.1.2.11103-ls333
    spec:
      automountServiceAccountToken: false
      containers:
        - env:
            - name: RADARR__AUTH__METHOD
              value: Forms
            - name: RADARR__AUTH__REQUIRED
              value: Enabled
            - name: RADARR__AUTH__APIKEY
              valueFrom:
                secretKeyRef:
                  key: radarr-api-key
                  name: media-stack-secrets
          envFrom:
            - configMapRef:
                name: media-common-config
          image: lscr.io/linuxserver/radarr:7.1.2.11103-ls333
          imagePullPolicy: IfNotPresent
          livenessProbe:
            failureThreshold: 5
            httpGet:
              httpHeaders:
                - name: Host
                  value: localhost
              path: /ping
              port: http
            periodSeconds: 30
            timeoutSeconds: 10
          name: radarr
          ports:
            - containerPort: 7878
              name: http
              protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
                - name: Host
                  value: localhost
              path: /ping
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            limits:
              cpu: "2"
              memory: 1Gi
            requests:
              cpu: 50m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              add:
                - CHOWN
                - DAC_OVERRIDE
                - FOWNER
                - KILL
                - SETGID
                - SETUID
              drop:
                - ALL
          startupProbe:
            failureThreshold: 120
            httpGet:
              httpHeaders:
                - name: Host
                  value: localhost
              path: /ping
              port: http
            periodSeconds: 5
            timeoutSeconds: 5
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - mountPath: /config
              name: config
            - mountPath: /data
              name: media
      enableServiceLinks: false
      hostname: radarr
      initContainers:
        - command:
            - sh
            - -c
            - |-
              trap 'exit 1' TERM
              volume=$1 word=$2 shown=-
              shift 2
              before=`cat "$word"`
              for name in lost+found $IGNORED; do set -- "$@" ! -name "$name"; done
              while :; do
                said=`cat "$word"`
                found=`find "$volume" -mindepth 1 -maxdepth 1 "$@" | head -n 1`
                if [ ! -e "$volume/.restoring" ]; then
                  [ -z "$found" ] && [ -r "$volume" ] || exit 0
                  case $said in "$before") ;; "new "*) exit 0 ;; esac
                fi
                [ "$said" = "$shown" ] || echo "$WAITS_FOR waits for its data. $said"
                shown=$said
                sleep 1
              done
            - await-config
            - /volume
            - /restorer/word
          env:
            - name: WAITS_FOR
              value: radarr
          image: docker.io/busybox:1.38.0
          imagePullPolicy: IfNotPresent
          name: await-config
          resources:
            limits:
              memory: 32Mi
            requests:
              cpu: 10m
              memory: 8Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - mountPath: /volume
              name: config
              readOnly: true
            - mountPath: /restorer
              name: await-config
              readOnly: true
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: radarr
      terminationGracePeriodSeconds: 60
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 300
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 300
      volumes:
        - name: config
          persistentVolumeClaim:
            claimName: media-configs-radarr
        - name: media
          persistentVolumeClaim:
            claimName: media-storage
        - downwardAPI:
            items:
              - fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.annotations['bramble.dev/await-config']
                path: word
          name: await-config
