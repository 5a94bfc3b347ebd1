import type { Generated, Migrations } from 'holdfast';

export interface ChatTables {
  chats: {
    id: Generated<number>;
    identifier: string;
    customer_id: number;
    employee_id: number;
    last_seq: Generated<number>;
    last_at_ms: Generated<number>;
    customer_read: Generated<number>;
    employee_read: Generated<number>;
  };
  messages: {
    chat_id: number;
    seq: number;
    user_id: number;
    author: string;
    text: string;
    client_id: string | null;
    at_ms: number;
  };
  tickets: { digest: string; chat_id: number; user_id: number; session: number; ends_at_ms: number };
  changed_users: { user_id: number; session: number | null; at_ms: number };
  hidden_users: { user_id: number; transaction_id: string };
}

/** Each entry advances the schema by one version. Released entries must not change. */
export const migrations: Migrations<ChatTables> = [
  [
    `CREATE TABLE chats (
      id {id},
      identifier TEXT NOT NULL UNIQUE,
      customer_id INTEGER NOT NULL,
      employee_id INTEGER NOT NULL,
      last_seq INTEGER NOT NULL DEFAULT 0
    )`,
    'CREATE INDEX chats_by_customer ON chats (customer_id)',
    'CREATE INDEX chats_by_employee ON chats (employee_id)',
    // `author` is the sender's name at the time of sending. `client_id` is chosen by the client, to
    // deduplicate resends.
    `CREATE TABLE messages (
      chat_id INTEGER NOT NULL,
      seq INTEGER NOT NULL,
      user_id INTEGER NOT NULL,
      author TEXT NOT NULL,
      text TEXT NOT NULL,
      client_id TEXT,
      at_ms BIGINT NOT NULL,
      PRIMARY KEY (chat_id, seq),
      UNIQUE (chat_id, user_id, client_id)
    )`,
    // Only a digest is stored, so that reading the table yields no usable ticket.
    `CREATE TABLE tickets (
      digest TEXT PRIMARY KEY,
      chat_id INTEGER NOT NULL,
      user_id INTEGER NOT NULL,
      session INTEGER NOT NULL,
      ends_at_ms BIGINT NOT NULL
    )`,
    'CREATE INDEX tickets_by_end ON tickets (ends_at_ms)',
  ],
  [
    // The last message that each member has read. Sending a message marks all earlier ones as read, so every
    // later message is from the other member.
    'ALTER TABLE chats ADD COLUMN customer_read INTEGER NOT NULL DEFAULT 0',
    'ALTER TABLE chats ADD COLUMN employee_read INTEGER NOT NULL DEFAULT 0',
    // The time of the newest message, by which chats are sorted.
    'ALTER TABLE chats ADD COLUMN last_at_ms BIGINT NOT NULL DEFAULT 0',
    `UPDATE chats SET
      customer_read = (SELECT COALESCE(MAX(seq), 0) FROM messages
        WHERE chat_id = chats.id AND user_id = customer_id),
      employee_read = (SELECT COALESCE(MAX(seq), 0) FROM messages
        WHERE chat_id = chats.id AND user_id = employee_id),
      last_at_ms = (SELECT COALESCE(MAX(at_ms), 0) FROM messages
        WHERE chat_id = chats.id AND seq = last_seq)`,
  ],
  [
    // The last change that authen reported for each user. Without a `session` the user is deleted.
    `CREATE TABLE changed_users (
      user_id INTEGER PRIMARY KEY,
      session INTEGER,
      at_ms BIGINT NOT NULL
    )`,
    'CREATE INDEX changed_users_by_time ON changed_users (at_ms)',
  ],
  [
    // One row for each pending deletion, so that cancelling one does not undo another.
    `CREATE TABLE hidden_users (
      user_id INTEGER NOT NULL,
      transaction_id TEXT NOT NULL,
      PRIMARY KEY (user_id, transaction_id)
    )`,
  ],
  [
    `CREATE TABLE chat_quotas (
      subject TEXT PRIMARY KEY,
      count INTEGER NOT NULL,
      ends_at_ms BIGINT NOT NULL
    )`,
  ],
];
