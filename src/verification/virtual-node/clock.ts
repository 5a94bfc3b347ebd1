import type { Patches } from './patch.ts';
import { currentProcess } from './process.ts';

/** Makes every clock show virtual time. */
export function patchClocks(patches: Patches): void {
  const RealDate = Date;
  patches.replace(RealDate, 'now', (process) => () => process.wallMs());
  const VirtualDate: DateConstructor = new Proxy(RealDate, {
    apply: () => new VirtualDate().toString(),
    construct(_target, args, newTarget) {
      const process = args.length === 0 ? currentProcess() : undefined;
      const given = process === undefined ? args : [process.wallMs()];
      return Reflect.construct(RealDate, given, newTarget === VirtualDate ? RealDate : newTarget);
    },
  });
  patches.define(globalThis, 'Date', { value: VirtualDate, writable: true });
  patches.define(RealDate.prototype, 'constructor', { value: VirtualDate, writable: true });

  patches.replace(performance, 'now', (process) => () => process.uptimeMs());
  const { timeOrigin } = performance;
  patches.define(performance, 'timeOrigin', {
    get() {
      const process = currentProcess();
      return process === undefined ? timeOrigin : process.wallMs() - process.uptimeMs();
    },
  });
  patches.replace(process, 'uptime', (process) => () => process.uptimeMs() / 1_000);
  patches.replace(
    process.hrtime,
    'bigint',
    (process) => () => BigInt(Math.round(process.uptimeMs() * 1e6)),
  );
  patches.replace(process, 'hrtime', (process) => ([sinceS, sinceNs] = [0, 0]) => {
    const elapsedNs = Math.round(process.uptimeMs() * 1e6) - sinceS * 1e9 - sinceNs;
    return [Math.floor(elapsedNs / 1e9), elapsedNs % 1e9];
  });
}
