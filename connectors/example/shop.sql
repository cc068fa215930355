-- The total of the third order is no number, so that order becomes a dead letter.
CREATE TABLE IF NOT EXISTS outbox (id BIGINT AUTO_INCREMENT PRIMARY KEY, message_key VARCHAR, body VARCHAR)
AS VALUES
  (1, '4711', '{"customer": "Ada", "total": 19.90}'),
  (2, '4712', '{"customer": "Grace", "total": 5.00}'),
  (3, '4713', '{"customer": "Alan", "total": "much"}');
