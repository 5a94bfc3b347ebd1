import fs from 'node:fs';
import { createCalls, type RequestOptions } from '../../../network/calls/index.ts';
import { databaseEngineFactory } from '../../../storage/database/engines/index.ts';
import type { MonkeyPatchSet, VirtualProcess } from '../../virtual-node/index.ts';
import { simulatedProcessHost } from '../primitives/host.ts';
import { fetchAndRecordOutcome } from '../primitives/outcomes.ts';
import { sqliteProcessName } from '../stores/databases.ts';
import { formatFaultDuration } from '../world/world.ts';
import { simulationRunOf } from './run.ts';

/** Patches the few parts of the platform for which virtualizing Node is not enough. */
export function patchPlatformForSimulation(patches: MonkeyPatchSet): void {
  patches.replace(databaseEngineFactory, 'open', (process, open) => (place, options) => {
    return simulationRunOf(process)?.databases.open(process, open, place, options) ?? open(place, options);
  });
  // Skip fsync of SQLite's write-ahead log, because a simulated crash ends only a process, not its machine.
  patches.replace(fs.promises, 'open', (process, open) => {
    return process.name === sqliteProcessName
      ? async () => ({ async datasync() {}, async close() {} })
      : open;
  });
  const calls = createCalls({
    host: simulatedProcessHost(),
    discovery: { watch: () => () => {} },
  });
  // Service calls are patched on the calling side, because only the caller knows whether a request is safe to
  // repeat.
  patches.replace(
    Object.getPrototypeOf(calls),
    'request',
    (process, request) =>
      function (service: string, options: RequestOptions) {
        const { method = 'GET', path, idempotent = !/^(POST|PATCH|PUT|DELETE)$/.test(method) } = options;
        const what = `${method} ${path.split('?', 1)}`;
        const isCandidate = idempotent && !/^\/_holdfast\/(events|coordinator)/.test(path);
        const fault =
          isCandidate &&
          simulationRunOf(process)?.world.strikes(
            'duplicate',
            process.name,
            what,
            (each) => `will send ${what} again after ${formatFaultDuration(each)}`,
          );
        if (fault)
          process.after(fault.durationMs, () =>
            request.call(this, service, { ...options, signal: undefined }).catch(() => {}),
          );
        return whenAdmitted(process, () => request.call(this, service, options));
      },
  );
  patches.replace(globalThis, 'fetch', (process, fetch) => (input, init) => {
    const run = simulationRunOf(process);
    run?.jobs.noteRequest(process);
    if (run?.client !== process) return fetch(input, init);
    if (run.onFetch === undefined)
      return whenAdmitted(process, () => fetchAndRecordOutcome(run.outcomes, fetch, input, init));

    const request = new Request(input, init);
    const response = fetch(request.clone());
    run.onFetch(request, response);
    return response;
  });
}

function whenAdmitted<T>(process: VirtualProcess, send: () => Promise<T>): Promise<T> {
  const run = simulationRunOf(process);
  const admission = run?.client === process ? run.beforeCall?.() : undefined;
  return admission === undefined ? send() : admission.then(send);
}
