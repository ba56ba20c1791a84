apiVersion: v1
kind: Service
metadata:
  name: rotamq
spec:
  selector: {app: rotamq}
  ports:
    - {name: mqtt, port: 1883}
    - {name: websocket, port: 8083}
---
apiVersion: v1
kind: Service
metadata:
  name: rotamq-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: rotamq}
  ports:
    - {name: admin, port: 8080}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rotamq
spec:
  serviceName: rotamq-nodes
  replicas: 3
  podManagementPolicy: Parallel # a pod gets ready only when a majority runs
  minReadySeconds: 30
  selector:
    matchLabels: {app: rotamq}
  template:
    metadata:
      labels: {app: rotamq}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: rotamq}
      containers:
        - name: rotamq
          image: rotamq
          args: [start, --config, /etc/rotamq/rotamq.yaml]
          env:
            - {name: ROTAMQ_CLUSTER_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ROTAMQ_CLUSTER_LINK_HOST, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - name: ROTAMQ_CLUSTER_ETCD_ENDPOINTS
              value: rotamq-etcd-0.rotamq-etcd:2379,rotamq-etcd-1.rotamq-etcd:2379,rotamq-etcd-2.rotamq-etcd:2379
          ports:
            - {name: mqtt, containerPort: 1883}
            - {name: websocket, containerPort: 8083}
            - {name: admin, containerPort: 8080}
          startupProbe:
            httpGet: {path: /health/live, port: 8080}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: 8080}
            timeoutSeconds: 5
            failureThreshold: 6
          # A rollout goes on once this pod's replicas have caught up. That needs a majority, not all
          # pods, and is asked only after a start; from then on the route answers as /health/ready.
          readinessProbe:
            httpGet: {path: /health/caught-up, port: 8080}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rotamq}
            - {name: config, mountPath: /etc/rotamq}
            - {name: secrets, mountPath: /etc/rotamq-secrets}
            - {name: tmp, mountPath: /tmp} # native libraries are unpacked here
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      volumes:
        - {name: config, configMap: {name: rotamq}}
        - {name: secrets, secret: {secretName: rotamq}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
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
# The ports between the pods have no authentication of their own.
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
    - ports: [{port: 1883}, {port: 8083}, {port: 8080}]
