import { EventEmitter } from 'node:events';
import { currentProcess } from '../process.ts';

/**
 * Takes the place of thread-stream, through which pino feeds its transports. That needs a real thread, and
 * a transport may ship logs elsewhere. The lines go to the output of the process instead.
 */
export class LogTransport extends EventEmitter {
  readonly ready = true;
  readonly writable = true;
  closed = false;

  constructor() {
    super();
    setImmediate(() => this.emit('ready'));
  }

  write(text: string): boolean {
    currentProcess()?.options.onOutput?.(text);
    return true;
  }

  end(): void {
    this.closed = true;
    setImmediate(() => this.emit('close'));
  }

  flush(done?: () => void): void {
    done?.();
  }

  flushSync(): void {}
  ref(): void {}
  unref(): void {}
}
