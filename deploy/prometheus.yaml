# Scrapes the nodes: prometheus --config.file deploy/prometheus.yaml
# Paths are relative to this file. The alert rules depend on the job name.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
# Prometheus only shows alerts. An Alertmanager sends them to people:
# alerting: { alertmanagers: [{ static_configs: [{ targets: ['127.0.0.1:9093'] }] }] }
scrape_configs:
  - job_name: chasqui
    scheme: https
    tls_config: { ca_file: ../certs/ca.pem }
    # Without a token, a node shows only sums. docs/production.md#alerts shows how to create it.
    authorization: { credentials_file: ../prometheus.token }
    # Optional: adds queues by name, besides the busiest:
    # params: { match: ['^billing'] }
    static_configs:
      - targets: ['10.0.0.1:7470', '10.0.0.2:7470', '10.0.0.3:7470']
