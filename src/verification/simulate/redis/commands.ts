import { createHash } from 'node:crypto';
import { LeftSimulation } from '../../virtual-node/index.ts';
import { type Command, ok } from './wire.ts';

/** These would reach other servers or files, or take the server out of lockstep. */
const refused = new RegExp(
  '^(MIGRATE|REPLICAOF|SLAVEOF|FAILOVER|P?SYNC|SHUTDOWN|MONITOR|DEBUG|MODULE|(BG)?SAVE|BGREWRITEAOF|FCALL|' +
    'ACL SETUSER|CLIENT (PAUSE|REPLY|KILL|TRACKING)|CONFIG SET (?!notify-keyspace-events \\S*$))',
  'i',
);
const keyless = /^(HELLO|INFO|CLIENT|CONFIG|COMMAND|SELECT|PING|ECHO|SCRIPT|WATCH|S?P?(UN)?SUBSCRIBE)$/;

/** The scripts that the clients of one run have loaded, by their SHA-1. */
export type Scripts = Map<string, string>;

/** Returns the command for the real server, or the reply if the simulation gives it itself. */
export function interpret(command: Command, scripts: Scripts): Command | string {
  const [name = '', first = '', ...rest] = command;
  const forbidden = refused.exec(command.slice(0, 5).join(' '))?.[0];
  if (forbidden !== undefined)
    throw new LeftSimulation(`sent ${forbidden.trim()} to Redis`, 'avoid that command');

  // Any password is accepted, and there are no replicas to wait for.
  if (name === 'AUTH' || name === 'QUIT') return ok;
  if (name === 'WAIT') return ':0\r\n';
  if (name === 'HELLO') return command.slice(0, 2);

  const isLoad = name === 'SCRIPT' && first.toUpperCase() === 'LOAD';
  const source = isLoad ? rest[0] : /^EVAL(_RO)?$/.test(name) ? first : undefined;
  if (source !== undefined) scripts.set(createHash('sha1').update(source, 'latin1').digest('hex'), source);

  const known = name.startsWith('EVALSHA') ? scripts.get(first.toLowerCase()) : undefined;
  return known === undefined ? command : [name.replace('SHA', ''), known, ...rest];
}

/** Returns how long the command may block, or undefined if it never does. */
export function blockingMs(command: Command): number | undefined {
  const [name = ''] = command;
  const orForever = (ms: number): number => ms || Number.POSITIVE_INFINITY;
  if (/^B[LZ]MPOP$/.test(name)) return orForever(1_000 * Number(command[1]));
  if (/^B[LRZ](POP|MOVE)/.test(name)) return orForever(1_000 * Number(command.at(-1)));

  const option = name.startsWith('XREAD') ? command.findIndex((each) => /^block$/i.test(each)) : -1;
  return option < 0 ? undefined : orForever(Number(command[option + 1]));
}

export function firstKeyOf(command: Command): string | undefined {
  const [name = '', first] = command;
  if (name.startsWith('EVAL')) return command[2] === '0' ? 'script' : command[3];
  if (name.startsWith('XREAD')) return command[command.findIndex((each) => /^streams$/i.test(each)) + 1];
  return keyless.test(name) ? undefined : first;
}

/** Names the kind of a key, as a table names its rows: `lock` for `lock:17`. */
export const keyGroupOf = (key: string): string => /^[a-z_]+(?![a-z\d])/i.exec(key)?.[0] ?? 'keys';

/** Leaves out the text of a script. */
export function describeCommand(command: Command): string {
  const shown = command[0]?.startsWith('EVAL') ? command.toSpliced(1, 1) : command;
  return Buffer.from(shown.join(' '), 'latin1').toString();
}
