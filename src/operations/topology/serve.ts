import * as z from 'zod';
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
