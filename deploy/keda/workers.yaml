# Scales the Deployment `billing-workers` with the group `billing`. Needs KEDA, and a viewer token:
#   kubectl create secret generic rotamq-viewer --from-literal=token="$TOKEN"
#   kubectl apply -f deploy/keda/workers.yaml
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: rotamq-viewer
spec:
  secretTargetRef:
    - {parameter: token, name: rotamq-viewer, key: token}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: billing-workers
spec:
  scaleTargetRef: {name: billing-workers}
  minReplicaCount: 1 # a durable group can have 0; a plain one ends with its last session
  maxReplicaCount: 20
  triggers:
    - type: metrics-api
      metadata:
        # Any node answers for the cluster. Replace `default` with the brokers' namespace.
        url: http://rotamq-nodes.default.svc:8080/api/v1/group?share=billing&limit=1
        valueLocation: scale.useful-workers
        targetValue: "1" # the jobs that one pod works on at once
        authMode: bearer
      authenticationRef: {name: rotamq-viewer}
