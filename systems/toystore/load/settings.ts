import { HoldfastError } from 'holdfast';
import type { LoadContext } from 'holdfast/topology';
import { limits } from './limits.ts';

/** The options of `holdfast load toystore`. */
export interface LoadTestSettings {
  /** The probabilities of an order after a lookup. Each is measured in a separate phase of the run. */
  readonly chances: readonly number[];
  readonly clients: number;
  /**
   * The number of lookups per client in each phase of the run. If undefined, only the duration limits them.
   */
  readonly requests: number | undefined;
  readonly seconds: number | undefined;
  /** Lookups per second across all clients. If undefined, each starts when the previous one ends. */
  readonly rate: number | undefined;
  readonly killEveryS: number | undefined;
  /** An external front end to use instead of the local one, as `http://host:port`. */
  readonly frontEnd: string | undefined;
  readonly caches: readonly ('on' | 'off')[];
  readonly isShared: boolean;
  readonly folder: string | undefined;
}

export const loadTestCliOptions = [
  ['--prob <p>', 'chance of an order after each lookup, 0 to 1; several with commas (0,0.2,0.4,0.6,0.8)'],
  ['--requests <count>', `lookups of each client, for each p (${limits.requests})`],
  ['--seconds <seconds>', 'how long for each p, instead of --requests'],
  ['--clients <count>', `clients at the same time (${limits.clients})`],
  ['--rate <per-second>', 'lookups begin at this rate, whatever the responses do; late ones count as late'],
  ['--kill <seconds>', 'kill an order replica every so many seconds, most often the leader'],
  ['--cache <on,off>', 'with the cache, without it, or both (on,off); "on" alone loads the running store'],
  ['--host <name>', 'another front end than the one of holdfast up'],
  ['--port <port>', 'its port (8100)'],
  ['--others', 'others order meanwhile: orders of no client here are theirs'],
  ['--out <folder>', 'where plots and metrics go (load/toystore in the data folder)'],
] as const;

type Given = LoadContext['options'];

/** Throws `invalid_argument` with a message that names the invalid option. */
export function parseLoadTestSettings(given: Given): LoadTestSettings {
  const frontEnd = frontEndIn(given);
  if (given.requests !== undefined && given.seconds !== undefined) {
    throw wrong('--requests and --seconds both say when to end: leave one out.');
  }
  const seconds = numberIn(given, 'seconds', 1, limits.secondsMax);
  const requests = wholeIn(given, 'requests', 1, limits.requestsMax);
  const settings: LoadTestSettings = {
    chances: chancesIn(given),
    clients: wholeIn(given, 'clients', 1, limits.clientsMax) ?? limits.clients,
    requests: seconds === undefined ? (requests ?? limits.requests) : undefined,
    seconds,
    rate: numberIn(given, 'rate', 0.1, limits.rateMax),
    killEveryS: numberIn(given, 'kill', limits.killEveryMinS, limits.killEveryMaxS),
    frontEnd,
    caches: cachesIn(given),
    isShared: given.others === true,
    folder: typeof given.out === 'string' ? given.out : undefined,
  };
  if (frontEnd !== undefined && (given.cache !== undefined || given.kill !== undefined)) {
    throw wrong('--cache and --kill are for the toy store of holdfast up: leave out --host and --port.');
  }
  const { clients, chances, caches } = settings;
  if (clients * (settings.requests ?? 0) * chances.length * caches.length > limits.lookupsMax) {
    throw wrong(`That is more than ${limits.lookupsMax.toLocaleString('en')} lookups: request fewer.`);
  }
  return settings;
}

function chancesIn({ prob }: Given): readonly number[] {
  if (prob === undefined) return [0, 0.2, 0.4, 0.6, 0.8];
  const texts = String(prob).split(',');
  const chances = texts.map(Number);
  const isRight = texts.every((text, index) => text.trim() !== '' && isWithin(chances[index], 0, 1));
  if (isRight && chances.length <= limits.partsMax) return chances;
  throw wrong(`--prob must be a number from 0 to 1, or several with commas, not "${prob}".`);
}

function cachesIn({ cache }: Given): LoadTestSettings['caches'] {
  const caches = String(cache ?? 'on,off').split(',');
  const isRight = caches.every((each) => each === 'on' || each === 'off');
  if (isRight && new Set(caches).size === caches.length) return caches as ('on' | 'off')[];
  throw wrong(`--cache must be on, off, or on,off, not "${cache}".`);
}

function frontEndIn(given: Given): string | undefined {
  if (given.host === undefined && given.port === undefined) return undefined;
  const host = String(given.host ?? '127.0.0.1');
  const port = wholeIn(given, 'port', 1, 65_535) ?? 8100;
  const place = host.includes(':') && !host.startsWith('[') ? `[${host}]` : host;
  const address = `http://${place}:${port}`;
  if (/^[^\s/?#@]+$/.test(host) && URL.canParse(address)) return address;
  throw wrong(`--host must be a host name or an address, not "${host}".`);
}

function wholeIn(given: Given, name: string, min: number, max: number): number | undefined {
  return numberIn(given, name, min, max, 'a whole number');
}

function numberIn(
  given: Given,
  name: string,
  min: number,
  max: number,
  what = 'a number',
): number | undefined {
  const text = given[name];
  if (text === undefined) return undefined;
  const value = Number(text);
  const isRight = what === 'a number' || Number.isInteger(value);
  if (String(text).trim() !== '' && isRight && isWithin(value, min, max)) return value;
  const range = `${min.toLocaleString('en')} to ${max.toLocaleString('en')}`;
  throw wrong(`--${name} must be ${what} from ${range}, not "${text}".`);
}

function isWithin(value: number | undefined, min: number, max: number): boolean {
  return value !== undefined && value >= min && value <= max;
}

const wrong = (message: string): HoldfastError => new HoldfastError('invalid_argument', message);
