import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { HoldfastError, jsonOrUndefined } from '../../../foundation/std/index.ts';
import { processUrlOf, sendControlRequest } from '../../../operations/control/index.ts';
import type {
  ExperimentContext,
  ExperimentMoment,
  RunningInstance,
  ShowcaseContext,
} from '../../../operations/topology/index.ts';
import { pollingHeaders } from '../core/polling-trace.ts';
import { parsePrometheusSamples } from '../core/samples.ts';
import type { InstancePoller } from '../poller.ts';
import type { ExchangeRecorder } from './exchanges.ts';
import type { ExperimentFaults } from './experiment-faults.ts';
import { limits } from './limits.ts';

/** The topology that `holdfast up` runs on this machine. */
export interface LocalTopology {
  readonly poller: InstancePoller;
  readonly clusterKey: string;
  readonly dataFolder: string;
}

export function showcaseContextOf({ poller, clusterKey, dataFolder }: LocalTopology): ShowcaseContext {
  return {
    clusterKey,
    dataFolder,
    pollingHeaders,
    addressOf(service) {
      const [first] = poller.processesOf(service);
      if (first === undefined) throw new HoldfastError('not_found', `This topology has no ${service}.`);
      return poller.addressOf(service) ?? processUrlOf(first);
    },
  };
}

interface SessionParts extends Pick<ExperimentContext, 'act' | 'note'> {
  present(): ExperimentMoment;
  readonly signal: AbortSignal;
  readonly faults: ExperimentFaults;
  readonly exchanges: ExchangeRecorder;
  /** Returns a signal that is aborted when the running action has to stop waiting. */
  interruption(): AbortSignal;
}

export function experimentContextOf(
  topology: LocalTopology,
  { signal, faults, exchanges, interruption, act, note, present }: SessionParts,
): ExperimentContext {
  const { poller, clusterKey, dataFolder } = topology;
  const instancesOf = (service: string): RunningInstance[] =>
    poller.processesOf(service).map((row) => ({ name: row.instance, address: processUrlOf(row) }));

  return {
    ...showcaseContextOf(topology),
    signal,
    get faults() {
      return faults.plan;
    },
    get present() {
      return present();
    },
    instancesOf,
    send: (request) => exchanges.send(request),
    note,

    async read<Body>(instance: RunningInstance, path: string) {
      return jsonOrUndefined(await readStatus(instance, path, clusterKey)) as Body | undefined;
    },
    async readMetric(instance, name) {
      const samples = parsePrometheusSamples(await readStatus(instance, '/metrics', clusterKey), [name]);
      return [...samples].filter((sample) => sample.name === name);
    },
    async readLog(service) {
      const files = instancesOf(service).map(({ name }) => join(dataFolder, 'logs', `${name}.log`));
      const stampedLines = (await Promise.all(files.map(lastLinesOf))).flat();
      return stampedLines.sort().map((line) => line.slice(line.indexOf(' ') + 1));
    },
    waitFor: (what, find, waitMaxMs = limits.waitMaxMs) => waitFor(what, find, waitMaxMs, interruption()),

    act,
    impose: (plan) => faults.impose(plan),
  };
}

/** Resolves to an empty text if the instance does not respond. */
export function readStatus({ address }: RunningInstance, path: string, key: string): Promise<string> {
  const request = { port: Number(new URL(address).port), key, path, headers: pollingHeaders };
  return sendControlRequest(request, AbortSignal.timeout(limits.readTimeoutMs))
    .then(text)
    .catch(() => '');
}

async function lastLinesOf(file: string): Promise<string[]> {
  try {
    const start = Math.max(0, (await stat(file)).size - limits.logTailBytes);
    const lines = (await text(createReadStream(file, { start }))).split('\n');
    return lines.slice(start === 0 ? 0 : 1, -1);
  } catch {
    // The file is missing before its first line, and while it is rotated.
    return [];
  }
}

async function waitFor<Found>(
  what: string,
  find: () => Promise<Found | false | undefined>,
  waitMaxMs: number,
  signal: AbortSignal,
): Promise<Found> {
  const endMs = performance.now() + waitMaxMs;
  while (performance.now() < endMs) {
    const found = await find();
    if (found) return found;
    await setTimeout(limits.pollMs);
    if (signal.aborted) throw new HoldfastError('cancelled', `Stopped waiting for ${what}.`);
  }
  throw new HoldfastError('deadline_exceeded', `Waited ${waitMaxMs / 1_000} s in vain for ${what}.`);
}
