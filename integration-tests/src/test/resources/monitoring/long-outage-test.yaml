# For `promtool test rules`; AlertRulesIT runs it.
rule_files: [../../../../../deploy/monitoring/alerts.yaml]
evaluation_interval: 2m
tests:
  - name: the only node is still down after two days, until it answers
    interval: 4m
    input_series:
      - {series: 'up{job="mqtt", instance="a"}', values: 1x2 0x730 1x5}
      - {series: 'rotamq_sessions{job="mqtt", instance="a"}', values: 5x2 stale}
    alert_rule_test:
      - eval_time: 48h
        alertname: RotaMQDown
        exp_alerts:
          - exp_labels: {job: mqtt, instance: a, severity: critical}
            exp_annotations: {summary: Node a does not answer scrapes.}
      - {eval_time: 49h4m, alertname: RotaMQDown}
