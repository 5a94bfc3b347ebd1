/** Where simulated processes find PostgreSQL. Each database name stands for a database of the simulation. */
export const simulatedDatabaseUrl = (name: string): string =>
  `postgres://holdfast@postgres.simulated:5432/${name}`;

/** Marks the connections of Holdfast's engine, which reports its own fault points, as it does on SQLite. */
export const engineApplicationName = 'holdfast-engine';
