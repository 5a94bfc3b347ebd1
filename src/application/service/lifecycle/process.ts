import type { Host } from '../../../foundation/host/index.ts';
import { describeError, HoldfastError, repeatedInterruptMs } from '../../../foundation/std/index.ts';
import { createLogger, type Logger } from '../../../foundation/telemetry/index.ts';
import type { ServiceDefinition } from '../define.ts';
import { limits } from '../limits.ts';
import { serviceLogger } from '../logger.ts';
import { parseEnvironment } from '../settings/environment.ts';
import type { InstanceStateUpdate, RunningService, StartOptions } from './running.ts';

type Start = (
  hooks: Required<Pick<StartOptions, 'log' | 'onState' | 'onBug'>>,
) => Promise<Pick<RunningService, 'drain'>>;

/**
 * @internal Starts what a process serves, and drains it at a signal, as `runService` describes. `definition`
 * names the process in its log.
 */
export function runProcess(definition: ServiceDefinition, host: Host, start: Start): Promise<void> {
  return new ProcessLifecycle(definition, host).start(start);
}

class ProcessLifecycle {
  readonly #definition: ServiceDefinition;
  readonly #host: Host;
  readonly #log: Logger;
  /** Whether the process has an IPC channel to its parent, as it does under `holdfast up`. */
  readonly #hasParent = process.connected === true;
  #signalledAtMs: number | undefined;
  #service: Pick<RunningService, 'drain'> | undefined;
  #isStopping = false;

  constructor(definition: ServiceDefinition, host: Host) {
    this.#definition = definition;
    this.#host = host;
    this.#log = this.#createLog();
  }

  async start(start: Start): Promise<void> {
    process.on('uncaughtException', (error) => this.#crash(error));
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
      process.on(signal, () => this.#onSignal(signal));
    }
    if (this.#hasParent) process.on('disconnect', () => void this.#stop(limits.orphanDrainMs));
    this.#notifyParent({ state: 'starting', port: 0 });
    try {
      this.#service = await start({
        log: this.#log,
        onState: (news) => this.#notifyParent(news),
        onBug: () => process.exit(1),
      });
    } catch (error) {
      this.#log.error({ error: error instanceof HoldfastError ? error.message : error });
      // A silent log level applies only to the running service, not to a failure to start.
      if (!this.#log.enables('error')) process.stderr.write(`${describeError(error)}\n`);
      process.exit(1);
    }
    // A stop signal arrived during start-up.
    if (this.#isStopping) await this.#drain(undefined);
  }

  /** Runs before anything can fail, so that even an invalid environment is logged in the requested format. */
  #createLog(): Logger {
    try {
      return serviceLogger(this.#definition, this.#host, parseEnvironment(process.env));
    } catch {
      const service = this.#definition.label ?? this.#definition.name;
      const requested = process.env.LOG_FORMAT;
      const format = requested === 'json' || requested === 'ecs' ? requested : 'text';
      return createLogger({ format, level: 'info', service });
    }
  }

  /**
   * Only a second Ctrl-C cuts the drain short. A terminal or a service manager signals the whole process
   * group, and each launcher in it passes the signal on, so one request to stop can arrive several times.
   */
  #onSignal(signal: NodeJS.Signals): void {
    const nowMs = this.#host.clock.nowMs();
    this.#signalledAtMs ??= nowMs;

    const isRepeat = nowMs - this.#signalledAtMs > repeatedInterruptMs(process.env);
    if (signal === 'SIGINT' && isRepeat) process.exit(1);
    void this.#stop(undefined);
  }

  async #stop(timeoutMs: number | undefined): Promise<void> {
    if (timeoutMs !== undefined) {
      // An orphaned process must exit by its deadline, even if the drain hangs.
      setTimeout(() => process.exit(1), limits.orphanExitMs);
    }
    if (this.#isStopping) return;
    this.#isStopping = true;
    // A service that is still starting has no request in flight.
    if (this.#service === undefined) process.exit(0);
    await this.#drain(timeoutMs);
  }

  async #drain(timeoutMs: number | undefined): Promise<void> {
    await this.#service?.drain(timeoutMs);
    await this.#log.flush();
    process.exit(0);
  }

  #crash(error: unknown): void {
    this.#log.fatal({ error: error instanceof Object ? error : String(error) });
    // Buffered log lines are flushed when the process exits.
    process.exit(1);
  }

  #notifyParent(news: Partial<InstanceStateUpdate>): void {
    if (process.connected !== true) return;
    // The parent may die at any moment; `disconnect` reports it.
    process.send?.({ type: 'state', ...news }, undefined, {}, () => {});
  }
}
