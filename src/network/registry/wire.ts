import { HoldfastError, jsonOrUndefined } from '../../foundation/std/index.ts';
import type { Instance } from '../calls/index.ts';
import { names } from './names/index.ts';
import type { Position, WatchFrame } from './watch-frame.ts';

/**
 * The registry's wire format, version 1 (`/v1/...`): JSON bodies and server-sent events. Readers ignore
 * fields and events they do not know, so that old and new versions work together.
 * @internal
 */
export const paths = {
  services: '/v1/services',
  service: (service: string) => `/v1/services/${encodeURIComponent(service)}`,
  instance: (service: string, id: string) =>
    `/v1/services/${encodeURIComponent(service)}/instances/${encodeURIComponent(id)}`,
  watch: (service?: string) =>
    service === undefined ? '/v1/watch' : `/v1/watch?service=${encodeURIComponent(service)}`,
} as const;

/** @internal */
export function formatPosition({ epoch, revision }: Position): string {
  return `${epoch}-${revision}`;
}

/** @internal Parses a position. Returns undefined if it is malformed. */
export function parsePosition(id: string): Position | undefined {
  const match = /^([0-9a-z]{1,32})-(\d{1,15})$/.exec(id);
  const [, epoch, revision] = match ?? [];
  return epoch === undefined || revision === undefined ? undefined : { epoch, revision: Number(revision) };
}

/**
 * A frame as server-sent event. `alive` is a comment with an id, which moves a resuming client forward.
 * @internal
 */
export function encodeFrame(frame: WatchFrame): string {
  const id = formatPosition(frame.position);
  const { revision } = frame.position;
  switch (frame.type) {
    case 'alive':
      return `: alive\nid: ${id}\n\n`;
    case 'settled':
      return encodeEvent('settled', id, { revision });
    case 'change':
      return encodeEvent('change', id, frame.change);
    case 'snapshot': {
      const instances = frame.instances.map(({ service, instance }) => ({ service, ...instance }));
      return encodeEvent('snapshot', id, { revision, warming: frame.warming, instances });
    }
  }
}

const encodeEvent = (event: string, id: string, data: unknown): string =>
  `event: ${event}\nid: ${id}\ndata: ${JSON.stringify(data)}\n\n`;

/**
 * The frame of a block of the stream; undefined for an event of a later version. Throws `internal` when it
 * is malformed.
 * @internal
 */
export function decodeFrame(block: {
  readonly id: string;
  readonly event: string;
  readonly data: string | undefined;
}): WatchFrame | undefined {
  const position = parsePosition(block.id);
  if (block.data === undefined) return position === undefined ? undefined : { type: 'alive', position };
  if (!['snapshot', 'change', 'settled'].includes(block.event)) return undefined;
  if (position === undefined) throw malformed(`its id is ${JSON.stringify(block.id)}`);
  const data = jsonOrUndefined(block.data);
  if (data === undefined) throw malformed('its data is not valid JSON');
  if (block.event === 'settled') return { type: 'settled', position };
  const { read, number, text } = fieldsOf(data, '');
  const revision = number('revision');
  if (block.event === 'snapshot') {
    const instances = read<unknown[]>('instances', Array.isArray).map((each, index) => ({
      service: fieldsOf(each, `instances.${index}.`).text('service'),
      instance: instanceOf(each, `instances.${index}.`),
    }));
    return {
      type: 'snapshot',
      position,
      warming: read('warming', (value) => value === !!value),
      instances,
    };
  }
  const service = text('service');
  if (text('kind', /^(put|remove)$/) === 'put') {
    const instance = instanceOf(read('instance', Boolean), 'instance.');
    return { type: 'change', position, change: { kind: 'put', revision, service, instance } };
  }
  const why = text<'withdrawn' | 'expired'>('why', /^(withdrawn|expired)$/);
  const removed = { id: text('id'), incarnation: text('incarnation'), why };
  return { type: 'change', position, change: { kind: 'remove', revision, service, ...removed } };
}

/** The registry has validated what instances sent, so a client checks only what it depends on. */
function instanceOf(data: unknown, path: string): Instance {
  const { read, number, text } = fieldsOf(data, path);
  const { zone, metadata } = Object(data) as Partial<Instance>;
  return {
    id: text('id', names.instance.form),
    incarnation: text('incarnation'),
    host: text('host', /^[\w.:-]+$/),
    port: read('port', (port) => Number.isInteger(port) && Number(port) > 0 && Number(port) < 65_536),
    state: text('state', /^(starting|ready|ejected|draining)$/),
    weight: number('weight'),
    ...(zone !== undefined && { zone: text('zone', /^/) }),
    ...(metadata !== undefined && { metadata: read('metadata', (value) => value === Object(value)) }),
  };
}

function fieldsOf(data: unknown, path: string) {
  const read = <Value>(name: string, isValid: (value: unknown) => boolean): Value => {
    const value: unknown = Object(data)[name];
    if (!isValid(value)) throw malformed(`${path}${name} is missing or invalid`);
    return value as Value;
  };
  return {
    read,
    number: (name: string): number => read(name, (value) => typeof value === 'number' && value >= 0),
    text: <Text extends string = string>(name: string, form = /./): Text =>
      read(name, (value) => typeof value === 'string' && form.test(value)),
  };
}

const malformed = (why: string): HoldfastError =>
  new HoldfastError('internal', `The registry sent a malformed event: ${why}.`);
