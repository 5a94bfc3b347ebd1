import { type ChildProcess, fork } from 'node:child_process';
import { HoldfastError } from 'holdfast';
import type {
  OperationArguments,
  OperationName,
  OperationResult,
  WarehouseMessage,
  WarehouseRequest,
} from './warehouse/wire.ts';

/** The warehouse from its opening until its file is released. */
export type OpenWarehouse = Pick<WarehouseProcess, 'ended' | 'call' | 'end'>;

/** One run of the process in which DuckDB has the warehouse open. */
export class WarehouseProcess {
  /** Resolves when the process has ended, and so has released the file. */
  readonly ended: Promise<void>;
  readonly #child: ChildProcess;
  readonly #inFlight = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #onRebuildShare: (share: number) => void;
  #lastId = 0;
  #endError: HoldfastError | undefined;

  constructor(onRebuildShare: (share: number) => void) {
    this.#onRebuildShare = onRebuildShare;
    this.#child = fork(new URL('./warehouse/main.ts', import.meta.url), {
      // Options such as `--inspect` are meant for the service alone.
      execArgv: [],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    this.#child.on('message', (message: WarehouseMessage) => this.#receive(message));

    const ending = new Promise<string>((resolve) => {
      this.#child.on('exit', (code, signal) => resolve(`ended with ${signal ?? `code ${code}`}`));
      this.#child.on('error', (error) => resolve(`could not be started (${error.message})`));
    });
    this.ended = ending.then((how) => {
      const text = `The warehouse's process ${how}. The next request starts it again.`;
      this.#endError = new HoldfastError('unavailable', text, { retryAfterMs: 1_000 });
      for (const { reject } of this.#inFlight.values()) reject(this.#endError);
    });
  }

  /** Rejects with `unavailable` if the process ends first. The operation may have committed even then. */
  call<Name extends OperationName>(
    name: Name,
    ...args: OperationArguments<Name>
  ): Promise<OperationResult<Name>> {
    if (this.#endError !== undefined) return Promise.reject(this.#endError);

    const request: WarehouseRequest = { id: ++this.#lastId, name, args };
    const response = Promise.withResolvers<unknown>();
    this.#inFlight.set(request.id, response);
    // Sending fails only if the process is ending, which rejects the call.
    if (this.#child.connected) this.#child.send(request, () => {});
    return response.promise as Promise<OperationResult<Name>>;
  }

  /** Closes the file and ends the process. If closing fails, the next start replays the write-ahead log. */
  async end(): Promise<void> {
    await this.call('close').catch(() => {});
    if (this.#child.connected) this.#child.disconnect();
    await this.ended;
  }

  #receive(message: WarehouseMessage): void {
    if (message.type === 'rebuilding') {
      this.#onRebuildShare(message.share);
      return;
    }

    const response = this.#inFlight.get(message.id);
    this.#inFlight.delete(message.id);
    if (message.type === 'result') response?.resolve(message.value);
    else if (message.code === undefined) response?.reject(new Error(message.text));
    else response?.reject(new HoldfastError(message.code, message.text));
  }
}
