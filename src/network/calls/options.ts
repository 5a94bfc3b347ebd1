import type { KnownOptions } from '../../foundation/std/index.ts';
import type {
  CallsOptions,
  LastingResponse,
  RequestOptions,
  ResponsePreferences,
  TransportOptions,
} from './caller.ts';

export const callsOptions: KnownOptions<CallsOptions> = {
  host: true,
  discovery: true,
  policies: true,
  zone: true,
  links: true,
  observe: true,
  detail: true,
  startTrace: true,
};

const preferences: KnownOptions<ResponsePreferences> = {
  timeoutMs: true,
  attemptTimeoutMs: true,
  idempotent: true,
  key: true,
  hedge: true,
  responseBytesMax: true,
  isKeyed: 'internal',
};

export const requestOptions: KnownOptions<RequestOptions> = {
  method: true,
  path: true,
  headers: true,
  body: true,
  json: true,
  signal: true,
  route: true,
  ...preferences,
  context: 'internal',
  defaultTimeoutMs: 'internal',
  link: 'internal',
  description: 'internal',
};

export const fetchOptions: KnownOptions<ResponsePreferences & LastingResponse> = {
  ...preferences,
  mayLast: 'internal',
  defaultTimeoutMs: 'internal',
};

export const transportOptions: KnownOptions<TransportOptions> = {
  attemptTimeoutMs: true,
  key: true,
  hedge: true,
  compression: true,
};
