global: { scrape_interval: 1s, scrape_timeout: 1s }
scrape_configs:
  - job_name: app
    static_configs: [{ targets: ["app:8000"] }]
  - job_name: machine
    static_configs: [{ targets: ["host.docker.internal:9100"] }]
