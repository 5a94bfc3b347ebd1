-- Each barber's figures. reports.ts fills in {key}, which is the barber or the barber and the day,
-- {chosen}, which selects days and barbers, and {start}, an appointment's start in the chosen zone.
WITH activity AS (
  SELECT {key}, sum(chats) AS chats, sum(messages_sent) AS messages_sent,
    sum(messages_received) AS messages_received
  FROM daily_activity WHERE {chosen} GROUP BY ALL
), customers AS (
  SELECT {key}, count(DISTINCT customer_key) AS customers
  FROM daily_customer WHERE {chosen} GROUP BY ALL
), responses AS (
  SELECT {key}, median(response_ms) / 1000 AS median_response_s
  FROM response WHERE {chosen} GROUP BY ALL
), appointments AS (
  SELECT {key}, count(*) AS appointments,
    count(*) FILTER (state = 'completed') AS completed,
    count(*) FILTER (state = 'cancelled') AS cancelled,
    count(*) FILTER (state = 'no_show') AS no_shows,
    sum(price) FILTER (state = 'completed') AS revenue
  FROM (SELECT *, {start}::DATE AS day FROM fact_appointment) WHERE {chosen} GROUP BY ALL
)
SELECT {key},
  coalesce(COLUMNS(['chats', 'customers', 'messages_sent', 'messages_received']), 0)::DOUBLE,
  median_response_s,
  coalesce(COLUMNS(['appointments', 'completed', 'cancelled', 'no_shows', 'revenue']), 0)::DOUBLE
FROM activity
FULL JOIN customers USING ({key})
FULL JOIN responses USING ({key})
FULL JOIN appointments USING ({key})
ORDER BY {key}
