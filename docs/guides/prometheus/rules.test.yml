# promtool test rules rules.test.yml
rule_files: [rules.yml]
evaluation_interval: 5s

tests:
  - interval: 5s
    input_series:
      - series: 'up{job="holdfast", service="shop", instance="a"}'
        values: '1x60'
      - series: 'up{job="holdfast", service="shop", instance="b"}'
        values: '0x60'
      - series: 'http_server_request_duration_seconds_count{service="shop", http_response_status_code="200"}'
        values: '0+90x60'
      - series: 'http_server_request_duration_seconds_count{service="shop", http_response_status_code="503"}'
        values: '0+10x60'
      - series: 'holdfast_server_shed_total{service="shop"}'
        values: '0+5x60'
      - series: 'holdfast_instance_breaker_ratio{holdfast_upstream="till", holdfast_instance="till-1"}'
        values: '2x60'
      - series: 'holdfast_store_live{instance="kvs-1"}'
        values: '2x60'
      - series: 'holdfast_store_members{instance="kvs-1"}'
        values: '3x60'
      - series: 'holdfast_log_leading_ratio{service="orders", instance="a"}'
        values: '1x20 0x40'
      - series: 'holdfast_log_leading_ratio{service="orders", instance="b"}'
        values: '0x60'
    promql_expr_test:
      - expr: service:requests:rate1m
        eval_time: 4m
        exp_samples: [{ labels: 'service:requests:rate1m{service="shop"}', value: 20 }]
      - expr: service:errors:ratio1m
        eval_time: 4m
        exp_samples: [{ labels: 'service:errors:ratio1m{service="shop"}', value: 0.1 }]
    alert_rule_test:
      - alertname: InstanceDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: warning, job: holdfast, service: shop, instance: b }
            exp_annotations:
              summary: 'shop at b does not answer.'
              action: 'npx holdfast ps says whether it runs, npx holdfast logs shop why not.'
      - alertname: ServiceDown
        eval_time: 4m
        exp_alerts: []
      - alertname: RequestsFail
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: critical, service: shop }
            exp_annotations:
              summary: '10% of the requests to shop fail.'
              action: 'Look at its traces with errors.'
      - alertname: RequestsShed
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: warning, service: shop }
            exp_annotations:
              summary: 'shop turns 1 requests a second away: it is full.'
              action: 'Give it more instances, or find out what holds its requests up.'
      - alertname: InstanceEjected
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: warning, holdfast_upstream: till, holdfast_instance: till-1 }
            exp_annotations:
              summary: 'till-1 gets no calls: its breaker is open.'
              action: 'npx holdfast calls explain till'
      - alertname: NobodyLeads
        eval_time: 1m
        exp_alerts: []
      - alertname: NobodyLeads
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, service: orders }
            exp_annotations:
              summary: 'No replica of orders leads: nothing can be committed.'
              action: 'Most of them have to run: npx holdfast ps'
      - alertname: StoreReplicaAway
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: warning, instance: kvs-1 }
            exp_annotations:
              summary: 'kvs-1 misses members of its store: 2 are live.'
              action: 'Start them again, or take one out for good: npx holdfast kvs view remove <host:port>'
  - interval: 1m
    input_series:
      - series: 'holdfast_transactions_stuck{service="orders", instance="orders-1"}'
        values: '0 2 2'
      - series: 'holdfast_transactions_lock_age_seconds{service="chat", instance="chat-1"}'
        values: '0.01 1 45'
    alert_rule_test:
      - alertname: TransactionStuck
        eval_time: 0m
        exp_alerts: []
      - alertname: TransactionStuck
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, service: orders }
            exp_annotations:
              summary: 'orders has stuck transactions: 2.'
              action: 'npx holdfast transactions ls stuck'
      - alertname: TransactionLockHeld
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, service: chat }
            exp_annotations:
              summary: 'chat has held a lock for 45s.'
              action: 'It cannot reach its coordinator, or its commit fails: npx holdfast transactions ls'
  - interval: 1m
    input_series:
      - series: 'holdfast_jobs_stored{service="mail", queue="send", state="dead"}'
        values: '0 3'
      - series: 'holdfast_jobs_age_seconds{service="mail", queue="send"}'
        values: '5 700'
    alert_rule_test:
      - alertname: JobDead
        eval_time: 0m
        exp_alerts: []
      - alertname: JobDead
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: warning, service: mail, queue: send }
            exp_annotations:
              summary: 'mail has dead letters of send: 3.'
              action: 'npx holdfast jobs ls'
      - alertname: JobsLate
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: warning, service: mail, queue: send }
            exp_annotations:
              summary: 'A job of send in mail has been due for over 10 minutes.'
              action: 'Raise its limits, or add instances: npx holdfast jobs ls'
  # A healthy service in one namespace does not mask its namesake in another.
  - interval: 5s
    input_series:
      - series: 'up{job="holdfast", namespace="production", service="orders", instance="a"}'
        values: '0x12'
      - series: 'up{job="holdfast", namespace="staging", service="orders", instance="b"}'
        values: '1x12'
      - series: 'holdfast_log_leading_ratio{namespace="production", service="log", instance="c"}'
        values: '0x12'
      - series: 'holdfast_log_leading_ratio{namespace="staging", service="log", instance="d"}'
        values: '1x12'
    alert_rule_test:
      - alertname: ServiceDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: production, service: orders }
            exp_annotations:
              summary: 'No instance of orders answers.'
              action: 'npx holdfast logs orders'
      - alertname: NobodyLeads
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: production, service: log }
            exp_annotations:
              summary: 'No replica of log leads: nothing can be committed.'
              action: 'Most of them have to run: npx holdfast ps'
