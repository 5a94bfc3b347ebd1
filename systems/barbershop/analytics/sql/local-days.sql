-- The report tables hold UTC days. For another zone, these expressions of the same names take their place
-- in report.sql, and derive the same rows as transform.sql from the facts. reports.ts fills in {zone}, and
-- {barber}, {earliest} and {latest}, which bound the facts that are read.
WITH message AS NOT MATERIALIZED (
  FROM fact_message WHERE {barber} AND sent_at BETWEEN {earliest} AND {latest}
), fact AS NOT MATERIALIZED (
  SELECT employee_id, started_at AS happened_at, customer_key, 'chat' AS kind FROM dim_chat
  UNION ALL
  SELECT message.employee_id, sent_at, customer_key, if(is_from_barber, 'sent', 'received')
  FROM message JOIN dim_chat USING (chat_id)
  UNION ALL
  SELECT employee_id, starts_at, customer_key, 'appointment' FROM fact_appointment
), local_fact AS NOT MATERIALIZED (
  SELECT *, timezone({zone}, timezone('UTC', happened_at))::DATE AS day
  FROM fact WHERE {barber} AND happened_at BETWEEN {earliest} AND {latest}
), daily_activity AS (
  SELECT employee_id, day, count(*) FILTER (kind = 'chat') AS chats,
    count(*) FILTER (kind = 'sent') AS messages_sent,
    count(*) FILTER (kind = 'received') AS messages_received
  FROM local_fact WHERE kind <> 'appointment' GROUP BY employee_id, day
), daily_customer AS (
  SELECT employee_id, day, customer_key FROM local_fact WHERE kind <> 'sent'
), turn AS (
  -- A reply may answer a message from before the earliest day.
  FROM fact_message SEMI JOIN (FROM message WHERE is_from_barber) USING (chat_id)
  QUALIFY is_from_barber IS DISTINCT FROM lag(is_from_barber) OVER (PARTITION BY chat_id ORDER BY seq)
), reply AS (
  SELECT employee_id, sent_at, lag(sent_at) OVER (PARTITION BY chat_id ORDER BY seq) AS asked_at
  FROM turn
  QUALIFY is_from_barber AND asked_at IS NOT NULL
), response AS (
  SELECT employee_id, timezone({zone}, timezone('UTC', sent_at))::DATE AS day,
    greatest(0, epoch_ms(sent_at) - epoch_ms(asked_at)) AS response_ms
  FROM reply
)
