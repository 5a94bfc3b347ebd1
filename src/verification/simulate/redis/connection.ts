import { connect, type Socket } from 'node:net';
import { LeftSimulation } from '../../virtual-node/index.ts';
import { limits } from '../limits.ts';
import { type Command, encode, type Frame, FrameReader, isError, type Value } from './wire.ts';

const marker = 'holdfast-barrier';

/** A real connection to the private server. One exchange runs at a time. */
export class RedisConnection {
  readonly #socket: Socket;
  readonly #frames: Frame[] = [];
  #onChange: (() => void) | undefined;

  constructor(socketPath: string) {
    const reader = new FrameReader();
    this.#socket = connect(socketPath)
      .on('data', (bytes: Buffer) => {
        this.#frames.push(...reader.read(bytes));
        this.#onChange?.();
      })
      .on('error', () => {})
      .on('close', () => this.#onChange?.());
    this.#socket.setTimeout(limits.statementRealMsMax).on('timeout', () => {
      if (this.#onChange !== undefined) this.#socket.destroy();
    });
  }

  /** Resolves to the reply to the last command. */
  async send(...commands: Command[]): Promise<Frame> {
    const frames = await this.#exchange(commands, (_, index) => index === commands.length - 1);
    return frames.at(-1) as Frame;
  }

  /** Runs a command of the simulation itself, which must succeed. */
  async ask(...command: string[]): Promise<Value> {
    const reply = await this.send(command);
    if (!isError(reply)) return reply.value;
    throw new LeftSimulation(`made Redis refuse ${command[0]} (${reply.value})`, 'use Redis 7 or newer');
  }

  /** Resolves to all that the server has to say, since a subscriber gets any number of frames. */
  async drain(...commands: Command[]): Promise<string> {
    const frames = await this.#exchange([...commands, ['PING', marker]], ({ text }) =>
      text.includes(marker),
    );
    return frames
      .slice(0, -1)
      .map(({ text }) => text)
      .join('');
  }

  /** Resolves when the server has dropped the connection's subscriptions. */
  async close(): Promise<void> {
    if (!this.#socket.destroyed) await new Promise((resolve) => this.#socket.end().on('close', resolve));
  }

  async #exchange(commands: Command[], isLast: (frame: Frame, index: number) => boolean): Promise<Frame[]> {
    this.#socket.write(commands.map(encode).join(''), 'latin1');
    while (!this.#frames.some(isLast)) {
      if (this.#socket.destroyed) {
        throw new LeftSimulation(`got no reply to ${commands[0]?.[0]} from Redis`, 'avoid that command');
      }
      await new Promise<void>((resolve) => {
        this.#onChange = resolve;
      });
      this.#onChange = undefined;
    }
    return this.#frames.splice(0, this.#frames.findIndex(isLast) + 1);
  }
}
