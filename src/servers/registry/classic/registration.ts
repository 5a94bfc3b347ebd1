import { createHash } from 'node:crypto';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { serviceName } from '../../../network/registry/index.ts';
import { canonicalHost, isWildcardAddress } from './addresses.ts';
import { limits } from './limits.ts';

/** The content of a `POST /register` request. */
export interface InstanceRegistrationRequest {
  /** The values as they were sent, which the response repeats. */
  readonly sentHost: string;
  readonly sentType: string;
  readonly service: string;
  /** Derived from service, host and port, so a repeated registration gets the same id. */
  readonly id: string;
  readonly host: string;
  readonly port: number;
}

/** Throws `invalid_argument` for an invalid registration. */
export function parseInstanceRegistration(body: unknown): InstanceRegistrationRequest {
  const { host: sentHost, type: sentType } = Object(body) as Record<string, unknown>;
  if (!isText(sentHost) || !isText(sentType)) throw invalid('Host and service type are required.');
  const service = parseType(sentType);
  const { host, port } = parseHost(sentHost);
  return { sentHost, sentType, service, id: idOf(service, `${host}:${port}`), host, port };
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

/** `authen`, `Authen`, `authenService` and `AUTHENSERVICE` are one service: authen. */
function parseType(type: string): string {
  const name = type.toLowerCase().replace(/(?<=[a-z0-9])service$/, '');
  // The ASCII check comes first, because some non-ASCII letters have an ASCII lower case.
  if (/^[A-Za-z0-9-]+$/.test(type) && serviceName.safeParse(name).success) return name;
  throw invalid(
    `The service type ${quoted(type)} is not possible: it must be 1 to 63 letters, digits and hyphens, ` +
      'beginning with a letter or digit.',
  );
}

/** Parses a host in one of the forms `name`, `name:port`, `1.2.3.4:port`, `::1`, `[::1]` and `[::1]:port`. */
function parseHost(text: string): { readonly host: string; readonly port: number } {
  const bracketed = /^\[([^\]]*:[^\]]*)\](?::(\d{1,5}))?$/.exec(text);
  const plain = /^([^:[\]]+)(?::(\d{1,5}))?$/.exec(text);
  const bareV6 = text.split(':').length > 2 ? ([text, text, undefined] as const) : undefined;
  const [, name = '', digits] = bracketed ?? plain ?? bareV6 ?? [];
  const host = canonicalHost(name);
  const port = digits === undefined ? limits.portDefault : Number(digits);
  if (host === undefined || port < 1 || port > 65_535) {
    const form = 'it must be a name or an address, perhaps with a port, such as 127.0.0.1:8200';
    throw invalid(`The host ${quoted(text)} is not possible: ${form}.`);
  }
  if (isWildcardAddress(host))
    throw invalid(
      `The host ${quoted(text)} stands for every address of a machine: give one to call it by.`,
    );
  return { host, port };
}

function idOf(service: string, address: string): string {
  const id = `${service}@${address}`;
  if (id.length <= limits.idCharsMax) return id;
  return `${service}@${createHash('sha256').update(address).digest('hex').slice(0, 32)}`;
}

/**
 * Whether the id has the form that `POST /register` assigns. That is no proof, because any instance may
 * choose a similar id.
 */
export function mayBeProbedInstanceId(service: string, id: string): boolean {
  return id.startsWith(`${service}@`);
}

const invalid = (text: string): HoldfastError => new HoldfastError('invalid_argument', text);

function quoted(text: string): string {
  return JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}...` : text);
}
