import { AsyncLocalStorage } from 'node:async_hooks';
import type { OnReadOpts, Socket } from 'node:net';
import { Duplex } from 'node:stream';
// The timer functions are imported, because fake timers in a user's test replace the global ones.
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { must } from '../std/index.ts';

export interface MemorySocketOptions {
  readonly allowHalfOpen?: boolean | undefined;
  readonly onread?: OnReadOpts | undefined;
}

/** A writer waits once its peer has this much unread, as it would for the kernel's buffers. */
const unreadBytesMax = 256 * 1024;

/** A write of this size is not copied. It completes when the peer has read it, which copies it. */
const lentBytesMin = 32 * 1024;

const loopback = '127.0.0.1';

/**
 * One end of a connection inside this process, with the members of `net.Socket` that HTTP servers and clients
 * use. As over TCP, bytes are copied, and they arrive in a later turn of the event loop and outside the
 * writer's asynchronous context.
 */
export class MemorySocket extends Duplex {
  remoteAddress = loopback;
  readonly remoteFamily = 'IPv4';
  readonly remotePort = 0;
  readonly localAddress = loopback;
  readonly localPort = 0;
  connecting = false;
  bytesRead = 0;
  bytesWritten = 0;
  readonly #onread: OnReadOpts | undefined;
  #peer: MemorySocket | undefined;
  #inContext = AsyncLocalStorage.snapshot();
  #unread: Buffer[] = [];
  #unreadBytes = 0;
  /** How the peer's stream ends once the buffered bytes have been read. */
  #ending: 'none' | 'end' | 'reset' | 'delivered' = 'none';
  #wantsBytes = false;
  #isScheduled = false;
  /** Completes the peer's write that waits for this end to read. */
  #unblockPeer: (() => void) | undefined;
  /** Whether the unread bytes end with buffers of the peer's blocked write. */
  #hasLentBytes = false;
  #idleTimer: NodeJS.Timeout | undefined;

  /** Returns the dialling end, which has the options, and the accepted end. */
  static pair(options: MemorySocketOptions = {}): [MemorySocket, MemorySocket] {
    const dialling = new MemorySocket(options);
    const accepted = new MemorySocket({ allowHalfOpen: true });
    dialling.#peer = accepted;
    accepted.#peer = dialling;
    return [dialling, accepted];
  }

  private constructor({ allowHalfOpen = false, onread }: MemorySocketOptions) {
    super({ allowHalfOpen });
    this.#onread = onread;
  }

  /** This object cast to `net.Socket`, the type that HTTP servers and clients expect. */
  get asSocket(): Socket {
    return this as unknown as Socket;
  }

  /** Makes this end's events run in the current asynchronous context. */
  adoptContext(): void {
    this.#inContext = AsyncLocalStorage.snapshot();
  }

  setTimeout(timeoutMs: number, listener?: () => void): this {
    clearTimeout(this.#idleTimer);
    const isWatched = timeoutMs > 0 && !this.destroyed;
    this.#idleTimer = isWatched ? setTimeout(() => this.emit('timeout'), timeoutMs).unref() : undefined;
    if (listener !== undefined) this.once('timeout', listener);
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  resetAndDestroy(): this {
    this.#other.#endWith('reset');
    return this.destroy();
  }

  override resume(): this {
    if (this.#onread !== undefined) this._read();
    return super.resume();
  }

  override _read(): void {
    this.#wantsBytes = true;
    if (this.#unread.length > 0 || this.#ending === 'end') this.#schedule();
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    const buffers = chunks.map(({ chunk }) => chunk);
    this.#send(buffers, done);
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#send([chunk], done);
  }

  override _final(done: () => void): void {
    this.#other.#endWith('end');
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const peer = this.#other;
    clearTimeout(this.#idleTimer);
    this.#unread = [];

    // A blocked write whose bytes were not read can never complete, so the peer gets a reset instead of a
    // clean end.
    const unblockPeer = this.#unblockPeer;
    const isWriteLost = unblockPeer !== undefined && this.#isFull;
    if (unblockPeer !== undefined && !isWriteLost) setImmediate(() => peer.#inContext(unblockPeer));
    peer.#endWith(isWriteLost ? 'reset' : 'end');
    done(error);
  }

  get #other(): MemorySocket {
    return must(this.#peer, 'the other end of a pair');
  }

  #send(buffers: readonly Buffer[], done: () => void): void {
    const peer = this.#other;
    const length = buffers.reduce((sum, buffer) => sum + buffer.length, 0);
    this.bytesWritten += length;
    this.#idleTimer?.refresh();

    if (length === 0) {
      done();
    } else if (peer.destroyed) {
      this.#endWith('reset');
      done();
    } else {
      peer.#hasLentBytes = buffers.some((buffer) => buffer.length >= lentBytesMin);
      const queued = peer.#hasLentBytes ? buffers : [Buffer.concat(buffers, length)];
      for (const buffer of queued) if (buffer.length > 0) peer.#unread.push(buffer);
      peer.#unreadBytes += length;
      peer.#schedule();
      if (peer.#isFull) peer.#unblockPeer = done;
      else done();
    }
  }

  get #isFull(): boolean {
    return this.#unreadBytes > (this.#hasLentBytes ? 0 : unreadBytesMax);
  }

  #endWith(ending: 'end' | 'reset'): void {
    if (ending === 'end' && this.#ending !== 'none') return;
    this.#ending = ending;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.destroyed) return;
    this.#isScheduled = true;
    setImmediate(() => this.#inContext(() => this.#deliver()));
  }

  #deliver(): void {
    this.#isScheduled = false;
    while (this.#unread.length > 0 && this.#isReading) this.#deliverNext();
    if (this.destroyed) return;

    const unblockPeer = this.#unblockPeer;
    if (unblockPeer !== undefined && !this.#isFull) {
      this.#unblockPeer = undefined;
      this.#other.#inContext(unblockPeer);
    }

    if (this.#ending === 'reset') {
      this.destroy(Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET', syscall: 'read' }));
    } else if (this.#ending === 'end' && this.#unread.length === 0) {
      this.#ending = 'delivered';
      this.push(null);
      this.read(0);
    }
  }

  get #isReading(): boolean {
    return this.#wantsBytes && !this.destroyed && !(this.#onread !== undefined && this.isPaused());
  }

  #deliverNext(): void {
    const onread = this.#onread;
    const bytes = must(this.#unread.shift(), 'unread bytes');
    const buffer = typeof onread?.buffer === 'function' ? onread.buffer() : onread?.buffer;
    const length = buffer === undefined ? bytes.length : bytes.copy(buffer);
    if (length < bytes.length) this.#unread.unshift(bytes.subarray(length));

    this.#unreadBytes -= length;
    this.bytesRead += length;
    this.#idleTimer?.refresh();

    // The flag is cleared before the bytes are delivered, because the reader may ask for more bytes during
    // the delivery.
    this.#wantsBytes = false;
    const wantsMore =
      onread && buffer
        ? onread.callback(length, buffer)
        : this.push(this.#hasLentBytes ? Buffer.from(bytes) : bytes);
    this.#wantsBytes ||= wantsMore !== false;
  }
}
