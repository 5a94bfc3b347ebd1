import { syncBuiltinESMExports } from 'node:module';

/** The variables that differ between the services that take turns in one process. */
const ownNames: ReadonlySet<string | symbol> = new Set([
  'DATABASE_FILE',
  'HOLDFAST_DEFAULT_FOLDER',
  'HOLDFAST_INSTANCE',
  'HOLDFAST_MODULE',
  'HOLDFAST_SERVICE',
  'HOLDFAST_SERVICE_DATA',
]);

/** Calls `onRead` whenever this process reads one of a service's own variables. */
export function watchOwnVariables(onRead: () => void): void {
  process.env = new Proxy(process.env, {
    get(variables, name) {
      if (ownNames.has(name)) onRead();
      return Reflect.get(variables, name);
    },
    // The default would define a property, which `process.env` refuses.
    set: (variables, name, value) => Reflect.set(variables, name, value),
  });
  // For `import { env } from 'node:process'`.
  syncBuiltinESMExports();
}
