# kubectl apply -k deploy. Create secrets/ first: see docs/operations/deploy.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - kubernetes/etcd.yaml
  - kubernetes/rotamq.yaml
images:
  - name: rotamq
    newName: rotamq # where you pushed the image
    newTag: local
configMapGenerator:
  - name: rotamq
    files: [rotamq.yaml]
secretGenerator:
  - name: rotamq
    files: [secrets/users, secrets/tokens]
    options:
      disableNameSuffixHash: true # the brokers follow these files without a restart
