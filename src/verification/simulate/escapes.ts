import { AsyncLocalStorage, createHook, type HookCallbacks } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { World } from './world.ts';

const socket = ['opened a real socket', 'call other services through a client or calls.request'] as const;
const file = ['used the real file system', 'keep data in the database'] as const;

/** By the type of Node's asynchronous resource: what happened, and what to do instead. */
const escapes: Readonly<Record<string, readonly [string, string]>> = {
  TCPWRAP: socket,
  TCPSERVERWRAP: socket,
  UDPWRAP: socket,
  GETADDRINFOREQWRAP: socket,
  FSREQCALLBACK: file,
  FSREQPROMISE: file,
  Timeout: ['set a real timer', 'use host.clock.setTimer, or sleep() in the workload'],
  PROCESSWRAP: ['started a process', 'replace it with a simulated service'],
  WORKER: ['started a thread', 'replace it with a simulated service'],
};

/** Code did something that cannot be simulated. That is no finding about the services. */
export class LeftSimulation extends HoldfastError {
  constructor(what: string, instead: string) {
    super('failed_precondition', `The code left the simulation: it ${what}. Instead, ${instead}.`);
  }
}

/** Ends the run even if the calling code catches the error. */
export function leave(world: World, what: string, instead: string): never {
  const error = new LeftSimulation(what, instead);
  world.fail(error);
  throw error;
}

/** Reports real timers, sockets and files of code that runs in a world, and of no other code. */
export class EscapeDetector {
  readonly #current = new AsyncLocalStorage<World>();
  readonly #hook = createHook({
    init: (_id: number, type: string) => {
      const found = escapes[type];
      if (found !== undefined) this.#current.getStore()?.fail(new LeftSimulation(...found));
    },
    trackPromises: false,
  } as HookCallbacks);

  /** The socket is destroyed before it connects. */
  readonly #onSocket = (message: unknown): void => {
    if (this.#current.getStore() === undefined) return;
    process.nextTick(() => (message as { socket: Socket }).socket.destroy());
  };

  /** In production this would end the process. */
  readonly #onRejection = (error: unknown): void => {
    const world = this.#current.getStore();
    if (world !== undefined) world.fail(error);
    else if (process.listenerCount('unhandledRejection') === 1) throw error;
  };

  async watch<T>(world: World, run: () => Promise<T>): Promise<T> {
    this.#hook.enable();
    subscribe('net.client.socket', this.#onSocket);
    process.on('unhandledRejection', this.#onRejection);
    try {
      return await this.#current.run(world, run);
    } finally {
      process.off('unhandledRejection', this.#onRejection);
      this.#hook.disable();
      this.#current.disable();
      unsubscribe('net.client.socket', this.#onSocket);
    }
  }
}
