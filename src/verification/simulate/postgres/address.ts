/** Where simulated processes find PostgreSQL. Each database name stands for a database of the simulation. */
export const postgresAddress = { host: 'postgres.simulated', port: 5432 } as const;

/** Marks the connections of Holdfast's engine, which reports its own fault points, as it does on SQLite. */
export const engineApplicationName = 'holdfast-engine';
