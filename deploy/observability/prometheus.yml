# Scrapes the services of docker-compose.yml, started with `--profile observability`.
global:
  scrape_interval: 5s

rule_files:
  - /etc/prometheus/rules.yml

scrape_configs:
  # Its own figures, and those of every host. Once the page has users it needs a token, which
  # docs/operate.md puts into this file.
  - job_name: resources-web
    authorization: { credentials_file: /prometheus/token }
    static_configs:
      - targets: [resources-web:8888]

  # As many as there are: `--scale resources-analyzer=3`.
  - job_name: resources-analyzer
    dns_sd_configs:
      - { names: [resources-analyzer], type: A, port: 9464, refresh_interval: 10s }

  - job_name: resources-observer
    dns_sd_configs:
      - { names: [resources-observer], type: A, port: 9464, refresh_interval: 10s }

  # On the machine's own network, where it serves figures once RESOURCES_METRICS_LISTEN says so.
  - job_name: resources-tracker
    static_configs:
      - targets: [host.docker.internal:9464]
