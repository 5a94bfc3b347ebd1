-- Adds the same article again and again.
wrk.method = "POST"
wrk.headers["Content-Type"] = "application/json"
wrk.body = '{"author":7,"title":"A title","body":"Some text. Some text. Some text."}'
