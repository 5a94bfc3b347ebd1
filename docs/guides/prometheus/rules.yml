# Rules group by `namespace`, so that a healthy staging does not mask production. Targets may lack that label.
groups:
  # What dashboards and alerts ask for again and again.
  - name: holdfast-services
    rules:
      - record: service:requests:rate1m
        expr: sum by (namespace, service) (rate(http_server_request_duration_seconds_count[1m]))
      - record: service:errors:ratio1m
        expr: >
          sum by (namespace, service) (
          rate(http_server_request_duration_seconds_count{http_response_status_code=~"5.."}[1m]))
          / (service:requests:rate1m > 0)
      - record: service:duration_seconds:p99
        expr: >
          histogram_quantile(0.99,
          sum by (namespace, service, le) (rate(http_server_request_duration_seconds_bucket[1m])))

  - name: holdfast-alerts
    rules:
      - alert: InstanceDown
        expr: up{job="holdfast"} == 0
        for: 15s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }} at {{ $labels.instance }} does not answer.'
          action: 'npx holdfast ps says whether it runs, npx holdfast logs {{ $labels.service }} why not.'
      - alert: ServiceDown
        expr: max by (namespace, service) (up{job="holdfast"}) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'No instance of {{ $labels.service }} answers.'
          action: 'npx holdfast logs {{ $labels.service }}'
      - alert: RequestsFail
        expr: service:errors:ratio1m > 0.05
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.service }} fail.'
          action: 'Look at its traces with errors.'
      - alert: RequestsShed
        expr: sum by (namespace, service) (rate(holdfast_server_shed_total[1m])) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }} turns {{ $value | humanize }} requests a second away: it is full.'
          action: 'Give it more instances, or find out what holds its requests up.'
      - alert: InstanceEjected
        expr: max by (namespace, holdfast_upstream, holdfast_instance) (holdfast_instance_breaker_ratio) == 2
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.holdfast_instance }} gets no calls: its breaker is open.'
          action: 'npx holdfast calls explain {{ $labels.holdfast_upstream }}'
      - alert: NoRetriesLeft
        expr: min by (namespace, service, holdfast_upstream) (holdfast_call_retries_left) < 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }} has used up its retries of {{ $labels.holdfast_upstream }}.'
          action: 'Failures reach callers now. npx holdfast calls explain {{ $labels.holdfast_upstream }}'
      - alert: EventLoopLate
        expr: nodejs_eventloop_delay_p99_seconds > 0.1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is {{ $value | humanizeDuration }} late.'
          action: 'It has too little processor time, or does something long at once.'
      - alert: NobodyLeads
        expr: sum by (namespace, service) (holdfast_log_leading_ratio) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'No replica of {{ $labels.service }} leads: nothing can be committed.'
          action: 'Most of them have to run: npx holdfast ps'
      - alert: StoreReplicaAway
        expr: holdfast_store_live < holdfast_store_members
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} misses members of its store: {{ $value }} are live.'
          action: 'Start them again, or take one out for good: npx holdfast kvs view remove <host:port>'
      - alert: JobDead
        expr: max by (namespace, service, queue) (holdfast_jobs_stored{state="dead"}) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }} has dead letters of {{ $labels.queue }}: {{ $value }}.'
          action: 'npx holdfast jobs ls'
      - alert: JobsLate
        expr: max by (namespace, service, queue) (holdfast_jobs_age_seconds) > 600
        labels: { severity: warning }
        annotations:
          summary: 'A job of {{ $labels.queue }} in {{ $labels.service }} has been due for over 10 minutes.'
          action: 'Raise its limits, or add instances: npx holdfast jobs ls'
      - alert: TransactionStuck
        expr: max by (namespace, service) (holdfast_transactions_stuck) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.service }} has stuck transactions: {{ $value }}.'
          action: 'npx holdfast transactions ls stuck'
      - alert: TransactionLockHeld
        expr: max by (namespace, service) (holdfast_transactions_lock_age_seconds) > 30
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.service }} has held a lock for {{ $value | humanizeDuration }}.'
          action: 'It cannot reach its coordinator, or its commit fails: npx holdfast transactions ls'
