import { fileURLToPath } from 'node:url';
import * as z from 'zod';
import type { PlannedService } from './app.ts';
import type { Service, System } from './config.ts';
import { limits } from './limits.ts';
import { objectSchema, recordSchema, schemaFromPredicate } from './shape.ts';

/** One base URL, or several if there is no load balancer in front of the replicas. */
type Urls = string | readonly string[];

/** Where `holdfast serve` places services. Other commands ignore it. */
export interface ServeConfig<Name extends string = string> {
  /** The main process, as separate services reach it. */
  readonly url: Urls;
  /** The services that `holdfast serve <service>` runs in processes of their own, with their URLs. */
  readonly separate: { readonly [Each in Name]?: Urls | undefined };
}

/** What differs when a system runs under `holdfast serve`. */
export interface SystemServeConfig<Name extends string = string> {
  /** For each service, the module whose default export runs in place of `main`, and its own `env`. */
  readonly services: Readonly<Record<Name, { readonly module: URL } & Pick<Service, 'env'>>>;
  /** Routes in addition to the system's. */
  readonly routes?: System<Name>['routes'];
  /** Each key replaces that of the system's `gateway`. */
  readonly gateway?: System<Name>['gateway'];
}

/** Returns the system as `holdfast serve` runs it. */
export function withServeConfig(system: System): System {
  const { serve, routes = [] } = system;
  if (serve === undefined) return system;

  const services: Record<string, PlannedService> = {};
  for (const [name, service] of Object.entries(system.services)) {
    const served = serve.services[name];
    services[name] =
      served === undefined
        ? service
        : {
            ...service,
            env: served.env,
            deploy: undefined,
            program: { module: fileURLToPath(served.module) },
          };
  }
  return {
    ...system,
    services,
    routes: [...routes, ...(serve.routes ?? [])],
    gateway: { ...system.gateway, ...serve.gateway },
  };
}

function isBaseUrl(value: unknown): boolean {
  const url = typeof value === 'string' ? URL.parse(value) : null;
  return url !== null && /^https?:$/.test(url.protocol) && url.search + url.hash + url.username === '';
}

const urls = schemaFromPredicate<Urls>(
  'a URL such as "http://payments.internal:8080", or a list of them',
  (value) => {
    const all = [value].flat();
    return all.length > 0 && all.length <= limits.instancesMax && all.every(isBaseUrl);
  },
);

export const serveConfigSchema = objectSchema('an object { url, separate }', {
  url: urls,
  separate: recordSchema('URLs by service', z.string(), urls),
}).optional();
