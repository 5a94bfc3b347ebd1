import type { ChildProcess } from 'node:child_process';
import { extname, join } from 'node:path';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { limits } from '../../limits.ts';
import type { ExtraLaunchOptions } from '../driver/launch.ts';
import { assignPorts } from '../driver/ports.ts';
import { loopback } from '../options.ts';
import { PausableClock, pausableClockFileEnvVariable } from './pausable-clock.ts';

const preload = new URL(`./preload${extname(import.meta.url)}`, import.meta.url).href;

/**
 * `up --inspect`: opens the inspector of one instance, and stops the clock of all processes while that
 * instance is at a breakpoint.
 */
export class InspectorSession {
  /**
   * The processes to run. If `--inspect` names a service, that service runs only one instance, so that every
   * request reaches the debugger.
   */
  readonly specs: readonly ProcessSpec[];
  /** The message that tells the user where to attach a debugger. */
  readonly text: string;
  readonly #target: ProcessSpec;
  readonly #address: string;
  readonly #file: string;
  readonly #clock: PausableClock;
  #child: ChildProcess | undefined;

  /** Rejects with `invalid_argument` unless `name` is a Node service or one of its instances. */
  static async open(
    name: string,
    specs: readonly ProcessSpec[],
    dataFolder: string,
  ): Promise<InspectorSession> {
    const services = specs.filter(
      ({ role, program }) => role === 'service' && program?.command === undefined,
    );
    const target = services.find(({ service, instance }) => service === name || instance === name);
    if (target === undefined) {
      const names = [...new Set(services.map(({ service }) => service))].join(', ') || 'there is none';
      const text = `--inspect takes a service that is not a command (${names}), not "${name}".`;
      throw new HoldfastError('invalid_argument', text);
    }
    const free = (port: number) => assignPorts(loopback, [{ ...target, port }], { reserved: specs });
    const [debug] = await free(limits.inspectPort).catch(() => free(0));
    const kept = specs.filter((spec) => spec === target || spec.service !== name);
    return new InspectorSession(
      target,
      kept,
      `${loopback}:${debug?.port}`,
      join(dataFolder, 'inspect-clock'),
    );
  }

  private constructor(target: ProcessSpec, specs: readonly ProcessSpec[], address: string, file: string) {
    this.specs = specs;
    this.text = `Attach a debugger to ${target.instance} at ${address}. Time stands still at a breakpoint.`;
    this.#target = target;
    this.#address = address;
    this.#file = file;
    this.#clock = new PausableClock(file, 'w+');
  }

  extrasFor(spec: ProcessSpec): ExtraLaunchOptions {
    if (spec.role === 'engine') return {};
    const inspect = spec === this.#target ? [`--inspect=${this.#address}`] : [];
    return {
      nodeOptions: [...inspect, '--import', preload],
      variables: { [pausableClockFileEnvVariable]: this.#file },
    };
  }

  launched(spec: ProcessSpec, child: ChildProcess): void {
    if (spec !== this.#target) return;
    this.#child = child.once('exit', () => this.#clock.release());
  }

  /**
   * Kills the instance if it is paused at a breakpoint, because the stopped clock would keep every process
   * from draining.
   */
  stop(): void {
    const beforeMs = this.#clock.stoppedMs();
    setInterval(() => {
      if (this.#clock.stoppedMs() - beforeMs >= limits.inspectStopMs) this.#child?.kill('SIGKILL');
    }, limits.inspectLeadMs).unref();
  }
}
