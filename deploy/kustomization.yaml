# kubectl apply -k deploy. Create deploy/conf first: see docs/operations/deploy.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - kubernetes/rotamq.yaml
images:
  - name: rotamq
    newName: rotamq # where you pushed the image
    newTag: local
secretGenerator:
  - name: rotamq
    files:
      - conf/rotamq.yaml
      - conf/cluster-ca.pem
      - conf/cluster-ca.key
      - conf/client-ca.pem
      - conf/client-ca.key
      - conf/users
      - conf/tokens
    options:
      disableNameSuffixHash: true # the nodes follow users and tokens without a restart
