import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { HoldfastError } from 'holdfast';
import type { DiskLock, Host, Timer } from 'holdfast/host';
import { describeError } from 'holdfast/std';
import { warehouseInUseError } from './errors.ts';
import { limits } from './limits.ts';
import type { EtlCheckpoint } from './warehouse/warehouse.ts';
import type { OperationArguments, OperationName, OperationResult } from './warehouse/wire.ts';
import { type OpenWarehouse, WarehouseProcess } from './warehouse-process.ts';

export interface WarehouseSettings {
  readonly file: string;
  readonly memoryMb: number;
}

/**
 * The warehouse, as analytics uses it. Node cannot unload DuckDB, so it runs in a process that a call starts,
 * and that ends when it has been idle. At most one such process exists at a time.
 */
export class WarehouseClient {
  readonly file: string;
  readonly #memoryMb: number;
  readonly #host: Host;
  /** Keeps a second instance out, also while no process has the file open. */
  readonly #lock: DiskLock;
  #running: Promise<OpenWarehouse> | undefined;
  #previousEnded: Promise<void> = Promise.resolve();
  #callsInFlight = 0;
  #keptUntilMs = 0;
  #idleTimer: Timer | undefined;
  /** Only a load can make a rebuild necessary, so without one the process need not be asked again. */
  #mayNeedRebuild = true;
  #onRebuildShare: ((share: number) => void) | undefined;
  #isClosed = false;

  /** Rejects with `failed_precondition` if another instance uses the file, or a later version wrote it. */
  static async open(settings: WarehouseSettings, host: Host) {
    const warehouse = new WarehouseClient(settings, host, await lockWarehouse(settings.file, host));
    try {
      const checkpoints = await warehouse.#call(limits.idleAfterOpeningMs, 'checkpoints');
      warehouse.#mayNeedRebuild = await warehouse.#call(limits.idleAfterOpeningMs, 'needsRebuild');
      return { warehouse, checkpoints };
    } catch (error) {
      await warehouse.close();
      throw error;
    }
  }

  private constructor({ file, memoryMb }: WarehouseSettings, host: Host, lock: DiskLock) {
    this.file = file;
    this.#memoryMb = memoryMb;
    this.#host = host;
    this.#lock = lock;
  }

  /** Runs an operation, and starts the process for it if necessary. */
  call<Name extends OperationName>(
    name: Name,
    ...args: OperationArguments<Name>
  ): Promise<OperationResult<Name>> {
    const result = this.#call(limits.idleMs, name, ...args);
    if (name !== 'load') return result;
    return result.finally(() => {
      this.#mayNeedRebuild = true;
    });
  }

  /** Stores a checkpoint that may be lost. It neither starts the process nor keeps it running. */
  async saveIfRunning(source: string, checkpoint: EtlCheckpoint): Promise<void> {
    if (this.#running !== undefined) await this.#call(0, 'saveCheckpoint', source, checkpoint);
  }

  async needsRebuild(): Promise<boolean> {
    if (!this.#mayNeedRebuild) return false;

    // The flag is cleared first, because a load that ends meanwhile sets it again.
    this.#mayNeedRebuild = false;
    let isNeeded = true;
    try {
      isNeeded = await this.call('needsRebuild');
      return isNeeded;
    } finally {
      this.#mayNeedRebuild ||= isNeeded;
    }
  }

  /** Recomputes the report tables. After `signal` aborts, the rebuild is rolled back at its next chunk. */
  async rebuild(onShare: (share: number) => void, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const cancel = (): void => void this.#call(0, 'cancelRebuild').catch(() => {});
    signal.addEventListener('abort', cancel);
    this.#onRebuildShare = onShare;
    try {
      await this.call('rebuild');
    } finally {
      this.#onRebuildShare = undefined;
      signal.removeEventListener('abort', cancel);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#endProcess();
    await this.#previousEnded;
    await new Promise((resolve) => this.#lock.release(resolve));
  }

  /** Keeps the process for at least `keepMs` after the operation. */
  async #call<Name extends OperationName>(
    keepMs: number,
    name: Name,
    ...args: OperationArguments<Name>
  ): Promise<OperationResult<Name>> {
    if (this.#isClosed) throw new HoldfastError('unavailable', 'Analytics is stopping.');

    this.#idleTimer?.cancel();
    this.#callsInFlight++;
    const running = this.#running ?? this.#startProcess();
    try {
      return await (await running).call(name, ...args);
    } catch (error) {
      // After a failed write, DuckDB rejects all queries until the file is opened again.
      const isInvalidated = describeError(error).includes('database has been invalidated');
      if (isInvalidated && this.#running === running) this.#endProcess();
      throw error;
    } finally {
      this.#callsInFlight--;
      this.#endProcessWhenIdle(keepMs);
    }
  }

  #startProcess(): Promise<OpenWarehouse> {
    const running = this.#previousEnded.then(() => this.#openInNewProcess());
    const forget = (): void => {
      if (this.#running === running) this.#running = undefined;
    };
    running.then((child) => child.ended.then(forget), forget);
    this.#running = running;
    return running;
  }

  async #openInNewProcess(): Promise<OpenWarehouse> {
    // The process only saves memory, so analytics does without it where Node's permission model forbids it.
    const mayStartProcess = process.permission?.has('child') ?? true;
    const Runner = mayStartProcess
      ? WarehouseProcess
      : (await import('./embedded-warehouse.ts')).EmbeddedWarehouse;

    const child = new Runner((share) => this.#onRebuildShare?.(share));
    try {
      await child.call('open', this.file, this.#memoryMb);
      return child;
    } catch (error) {
      await child.end();
      throw error;
    }
  }

  #endProcessWhenIdle(keepMs: number): void {
    const { clock } = this.#host;
    this.#keptUntilMs = Math.max(this.#keptUntilMs, clock.nowMs() + keepMs);
    if (this.#callsInFlight > 0 || this.#running === undefined) return;
    this.#idleTimer = clock.setTimer(this.#keptUntilMs - clock.nowMs(), () => this.#endProcess());
  }

  #endProcess(): void {
    this.#idleTimer?.cancel();
    if (this.#running === undefined) return;

    // A process that could not open the file has ended already.
    this.#previousEnded = this.#running.then((child) => child.end()).catch(() => {});
    this.#running = undefined;
  }
}

function lockWarehouse(file: string, { disk }: Host): Promise<DiskLock> {
  mkdirSync(dirname(file), { recursive: true });
  return new Promise((resolve, reject) => {
    disk.lock(`${file}.lock`, (outcome) => {
      if (outcome.ok) resolve(outcome.value);
      else reject(warehouseInUseError(file, outcome.failure.message));
    });
  });
}
