# Generated from deploy/helm by scripts/deploy/render-manifests. Do not edit.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rotamq
spec:
  podSelector:
    matchLabels: {app: rotamq}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: rotamq}
    - ports:
        - {port: 8883}
        - {port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rotamq
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: rotamq}
---
apiVersion: v1
kind: Service
metadata:
  name: rotamq
spec:
  type: ClusterIP
  sessionAffinity: ClientIP
  sessionAffinityConfig:
    clientIP: {timeoutSeconds: 86400} # the longest that Kubernetes allows
  selector: {app: rotamq}
  ports:
    - {name: mqtts, port: 8883}
---
apiVersion: v1
kind: Service
metadata:
  name: rotamq-admin
spec:
  selector: {app: rotamq}
  ports:
    - {name: admin, port: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: rotamq-nodes
  labels: {app: rotamq}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # the peers find each other by these names
  selector: {app: rotamq}
  ports:
    - {name: admin, port: 8080}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rotamq
  annotations:
    rotamq.io/nodes: "3"
    rotamq.io/rollout: "65878f6a89cf4cf7" # tells an upgrade whether it restarts pods
spec:
  serviceName: rotamq-nodes
  replicas: 3
  podManagementPolicy: Parallel # a pod gets ready only when a majority runs
  minReadySeconds: 30 # lets clients settle; the readiness probe alone keeps a rollout safe
  selector:
    matchLabels: {app: rotamq}
  template:
    metadata:
      labels: {app: rotamq}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 300
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: rotamq}
      containers:
        - name: rotamq
          image: "rotamq:local"
          args:
            - start
            - --config=/etc/rotamq/rotamq.yaml
            - "--set=mqtt.control-characters=refuse"
            - "--set=mqtt.receive-maximum-overrun=slow"
          env: # not arguments, so that commands in the pod see the same settings
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: ROTAMQ_CLUSTER_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ROTAMQ_CLUSTER_PEERS, value: "rotamq-0=rotamq-0.rotamq-nodes,rotamq-1=rotamq-1.rotamq-nodes,rotamq-2=rotamq-2.rotamq-nodes"}
            - {name: ROTAMQ_NODE_DATA, value: /var/lib/rotamq/data}
            - {name: ROTAMQ_TLS_CA_HOSTS, value: "rotamq,rotamq.$(NAMESPACE),rotamq.$(NAMESPACE).svc,rotamq.$(NAMESPACE).svc.cluster.local,rotamq-admin,rotamq-admin.$(NAMESPACE),rotamq-admin.$(NAMESPACE).svc,rotamq-admin.$(NAMESPACE).svc.cluster.local"}
          ports:
            - {name: mqtts, containerPort: 8883}
            - {name: admin, containerPort: 8080}
          startupProbe:
            httpGet: {path: /health/live, port: 8080, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: 8080, scheme: HTTPS}
            timeoutSeconds: 5
            failureThreshold: 6
          # A rollout goes on once this pod's replicas have caught up. That needs a majority, not all
          # pods, and is asked only after a start; from then on the route answers as /health/ready.
          readinessProbe:
            httpGet: {path: /health/caught-up, port: 8080, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
          # The pod is stopped whatever comes of this. A failure shows as the event FailedPreStopHook.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - exec timeout 180 rotamq cluster drain "$ROTAMQ_CLUSTER_NODE" "$@"
                  - drain
                  - --config=/etc/rotamq/rotamq.yaml
                  - --token-file=/etc/rotamq-drain/token
                  - "--delay=10s"
                  - "--job-timeout=20s"
                  - "--rate=100/s"
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
          volumeMounts:
            - {name: data, mountPath: /var/lib/rotamq}
            - {name: folder, mountPath: /etc/rotamq, readOnly: true}
            - {name: drain, mountPath: /etc/rotamq-drain, readOnly: true}
            - {name: tmp, mountPath: /tmp} # native libraries are unpacked here
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      volumes:
        - {name: folder, secret: {secretName: "rotamq", defaultMode: 288}} # r--r-----
        - {name: drain, secret: {secretName: "rotamq-token", optional: true, defaultMode: 288}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
