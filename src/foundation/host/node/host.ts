import { checkOptions, type KnownOptions } from '../../std/index.ts';
import { Faults } from '../faults.ts';
import type { Host } from '../host.ts';
import { MessageRecord } from '../message-record.ts';
import { NodeClock } from './clock.ts';
import { NodeDisk } from './disk.ts';
import { NodeNetwork } from './network.ts';
import { NodeRandom } from './random.ts';

export interface NodeHostOptions {
  /** Whether drills may inject faults into this process; false in production. */
  readonly faultsAllowed: boolean;
  /** Whether periodic work runs together with that of the machine's other processes. The default is true. */
  readonly alignsPeriods?: boolean | undefined;
}

const nodeHostOptions: KnownOptions<NodeHostOptions> = { faultsAllowed: true, alignsPeriods: true };

/** Returns the real host, for composition roots: this machine's clock, randomness, network and disk. */
export function nodeHost(options: NodeHostOptions): Host {
  checkOptions('nodeHost', options, nodeHostOptions);
  const faults = new Faults({ allowed: options.faultsAllowed });
  const clock = new NodeClock(faults, options.alignsPeriods ?? true);
  const random = new NodeRandom();
  const network = new NodeNetwork(clock, faults);
  const disk = new NodeDisk(clock, faults);
  const messages = options.faultsAllowed ? new MessageRecord(machineTimeMs) : undefined;
  return { clock, random, network, disk, faults, messages };
}

/** Unlike `performance.now()`, this clock has the same origin in all processes of a machine. */
const machineTimeMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** Returns whether the environment allows fault injection, which only `HOLDFAST_FAULTS=on` does. */
export function faultsAllowedBy(environment: Readonly<Record<string, string | undefined>>): boolean {
  return environment.HOLDFAST_FAULTS === 'on';
}
