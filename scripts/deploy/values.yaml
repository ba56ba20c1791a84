# Every option of the chart, for try-chart and try-deploy.
plaintext: true
viewerSecret: viewer
settings: {limits.max-connections: 1000000}
serviceMonitor: {enabled: true, labels: {release: prometheus}}
workers:
  enabled: true
  group: $share/billing/orders/#
  args: [--, sh, -c, cat >> /tmp/done]
  loginSecret: login
  concurrency: 2
  keda: {enabled: true, minReplicas: 0}
