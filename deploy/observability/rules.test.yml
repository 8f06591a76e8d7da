# promtool test rules deploy/observability/rules.test.yml
rule_files: [rules.yml]
evaluation_interval: 15s

tests:
  - name: all is well, also without trackers and after one of two analyzers was removed
    interval: 15s
    input_series:
      - { series: 'up{job="resources-web",instance="a"}', values: 1x60 }
      - { series: 'up{job="resources-observer",instance="a"}', values: 1x60 }
      - { series: 'up{job="resources-analyzer",instance="a"}', values: 1x60 }
      - { series: 'up{job="resources-analyzer",instance="b"}', values: 1x4 stale }
      - { series: 'up{job="resources-tracker",instance="a"}', values: 0x60 }
      - { series: 'resources_web_alerting_on{instance="a"}', values: 0 0 1x58 }
    promql_expr_test:
      - { expr: 'max_over_time(ALERTS{alertstate="firing"}[15m])', eval_time: 15m, exp_samples: [] }

  - name: a part vanishes, keeps restarting, or was never there
    interval: 15s
    input_series:
      - { series: 'up{job="resources-observer",instance="a"}', values: 1 0 stale }
      - series: 'up{job="resources-analyzer",instance="a"}'
        values: 0 0 stale _ 0 0 stale _ 0 0 stale _ 0 0
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="ResourcesPartGone",job="resources-observer"}', value: 1 }
          - { labels: '{alertname="ResourcesPartGone",job="resources-analyzer"}', value: 1 }
          - { labels: '{alertname="ResourcesPartGone",job="resources-web"}', value: 1 }

  - name: a part that does not answer raises one alert, and the web server reports on alerting
    interval: 15s
    input_series:
      - { series: 'up{job="resources-web",instance="a"}', values: 1x20 }
      - { series: 'up{job="resources-observer",instance="a"}', values: 1x20 }
      - { series: 'up{job="resources-analyzer",instance="a"}', values: 0x20 }
      - { series: 'resources_web_alerting_on{instance="a"}', values: 1 0x19 }
      - { series: 'resources_web_failing_notification_targets{instance="a"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="ResourcesPartDown"}', value: 1 }
          - { labels: '{alertname="ResourcesAlertingOff"}', value: 1 }
          - { labels: '{alertname="ResourcesNotificationsFail"}', value: 1 }
