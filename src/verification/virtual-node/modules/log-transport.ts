import { EventEmitter } from 'node:events';
import { currentVirtualProcess } from '../process.ts';

/**
 * Replaces thread-stream, through which pino feeds its transports. thread-stream needs a real thread, and a
 * transport may ship logs to an external system. The log lines go to the output of the simulated process
 * instead.
 */
export class PinoTransportStub extends EventEmitter {
  readonly ready = true;
  readonly writable = true;
  closed = false;

  constructor() {
    super();
    setImmediate(() => this.emit('ready'));
  }

  write(text: string): boolean {
    currentVirtualProcess()?.options.onOutput?.(text);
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
