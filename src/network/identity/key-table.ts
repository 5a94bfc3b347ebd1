/** Each issuer has its own table, because services may share a database but must not share their keys. */
export const keyTableOf = (issuer: string): string => `holdfast_keys_${issuer.replaceAll('-', '_')}`;

export const keyTableMigrations = (issuer: string): string[] => [
  `CREATE TABLE ${keyTableOf(issuer)} (id TEXT PRIMARY KEY, secret TEXT NOT NULL,
    created_at_ms BIGINT NOT NULL)`,
];
