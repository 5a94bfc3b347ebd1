-- Merges a staged batch into the dimensions and facts, and leaves what was new in the `new_` tables.
-- A row may arrive twice, from the backfill and as an event, and then counts once.

-- A barber is created, then rated, then removed, and the id is never used again.
MERGE INTO dim_barber USING (
  SELECT employee_id, max(first_name) AS first_name, max(last_name) AS last_name,
    arg_max(rating_tenths, n) / 10 AS rating, bool_or(is_removed) AS is_removed
  FROM staged_barbers GROUP BY employee_id
) AS change USING (employee_id)
WHEN MATCHED AND change.is_removed THEN DELETE
WHEN MATCHED THEN UPDATE SET rating = change.rating
WHEN NOT MATCHED AND change.first_name IS NOT NULL AND NOT change.is_removed
  THEN INSERT VALUES (change.employee_id, change.first_name, change.last_name, change.rating);

CREATE OR REPLACE TEMP TABLE new_chat AS
SELECT chat_id, employee_id, key_of(customer_id) AS customer_key, epoch_ms(min(at_ms)) AS started_at
FROM staged_chats
ANTI JOIN (SELECT chat_id FROM dim_chat SEMI JOIN staged_chats USING (chat_id)) USING (chat_id)
GROUP BY chat_id, employee_id, customer_id;
INSERT INTO dim_chat FROM new_chat;

-- The semi join reads only the parts of fact_message whose ranges of times and ids overlap the batch.
-- A message of an unknown chat is left out: it arrives again with its chat, by backfill or on deletion.
CREATE OR REPLACE TEMP TABLE arrived_message AS
SELECT DISTINCT chat_id, seq, user_id, epoch_ms(at_ms) AS sent_at FROM staged_messages;
CREATE OR REPLACE TEMP TABLE new_message AS
SELECT chat_id, seq, employee_id, user_id = employee_id AS is_from_barber, sent_at, customer_key
FROM arrived_message
JOIN dim_chat USING (chat_id)
ANTI JOIN (
  SELECT chat_id, seq FROM fact_message SEMI JOIN arrived_message USING (chat_id, seq, sent_at)
) USING (chat_id, seq);
INSERT INTO fact_message SELECT * EXCLUDE (customer_key) FROM new_message;

-- A message from before the end of what is loaded changes response times that are already computed.
UPDATE warehouse SET needs_rebuild = true
WHERE EXISTS (FROM new_message JOIN chat_progress USING (chat_id) WHERE seq <= last_seq);

-- The last version of an appointment counts: it may have moved, or passed from a guest to an account.
CREATE OR REPLACE TEMP TABLE new_appointment AS
SELECT appointment_id, employee_id, key_of(customer_id) AS customer_key, epoch_ms(starts_at_ms) AS starts_at,
  price, state
FROM staged_appointments
QUALIFY n = max(n) OVER (PARTITION BY appointment_id);

-- Its customer may then no longer count for the former day or barber.
UPDATE warehouse SET needs_rebuild = true
WHERE EXISTS (
  FROM new_appointment AS later JOIN fact_appointment AS earlier USING (appointment_id)
  WHERE later.employee_id <> earlier.employee_id OR later.customer_key <> earlier.customer_key
    OR later.starts_at::DATE <> earlier.starts_at::DATE
);

MERGE INTO fact_appointment USING new_appointment USING (appointment_id)
WHEN MATCHED THEN UPDATE
WHEN NOT MATCHED THEN INSERT;
