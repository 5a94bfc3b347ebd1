import type { Host, Timer } from '../../../foundation/host/index.ts';
import { describeError, drive, type Observe, unreachable } from '../../../foundation/std/index.ts';
import type { DiscoveryView } from '../../calls/index.ts';
import { ViewCore } from '../core/view.ts';
import type { ViewEffect, ViewEvent } from '../core/view-events.ts';
import type { RegistryEvent } from '../events.ts';
import { limits } from '../limits.ts';
import type { WatchFrame } from '../watch-frame.ts';
import { decodeFrame } from '../wire.ts';
import { SseParser } from './sse-parser.ts';
import type { RegistryTransport } from './transport.ts';

type Listener = (view: DiscoveryView) => void;
type ConnectEffect = Extract<ViewEffect, { type: 'connect' }>;

interface ServiceWatchOptions {
  readonly service: string;
  readonly host: Host;
  readonly transport: RegistryTransport;
  readonly registries: readonly string[];
  readonly confirmBeats: number | undefined;
  readonly observe: Observe<RegistryEvent>;
}

/**
 * Drives the `ViewCore` of one service: one watch stream to one registry at a time, shared by all
 * listeners.
 */
export class ServiceWatch {
  readonly #options: ServiceWatchOptions;
  readonly #core: ViewCore;
  readonly #step: (event: ViewEvent) => void;
  readonly #listeners = new Set<Listener>();
  #timer: Timer | undefined;
  #giveUp: (() => void) | undefined;

  constructor(options: ServiceWatchOptions) {
    const { service, host, registries, confirmBeats } = options;
    this.#options = options;
    this.#core = new ViewCore({ service, registries, confirmBeats });
    this.#step = drive(this.#core, (effect) => this.#run(effect));
    this.#step({ type: 'start', nowMs: host.clock.nowMs() });
  }

  get listeners(): number {
    return this.#listeners.size;
  }

  add(listener: Listener): void {
    this.#listeners.add(listener);
    listener(this.#core.view);
  }

  remove(listener: Listener): void {
    this.#listeners.delete(listener);
  }

  close(): void {
    this.#step({ type: 'stop' });
    this.#timer?.cancel();
    this.#listeners.clear();
  }

  #run(effect: ViewEffect): void {
    const { clock, random } = this.#options.host;
    switch (effect.type) {
      case 'connect':
        this.#connect(effect);
        return;
      case 'disconnect':
        this.#giveUp?.();
        return;
      case 'wake':
        this.#timer?.cancel();
        this.#timer = undefined;
        if (effect.atMs === undefined) return;
        this.#timer = clock.setTimer(Math.max(0, effect.atMs - clock.nowMs()), () =>
          this.#step({ type: 'woken', nowMs: clock.nowMs(), random: random.fraction() }),
        );
        return;
      case 'publish':
        for (const listener of [...this.#listeners]) listener(effect.view);
        return;
      case 'report':
        this.#options.observe(effect.report);
        return;
      default:
        unreachable(effect);
    }
  }

  #connect({ attempt, registry, from }: ConnectEffect): void {
    const { clock } = this.#options.host;
    const parser = new SseParser(limits.sseLineCharsMax);
    this.#giveUp = this.#options.transport.watch(registry, this.#options.service, from, {
      opened: () => this.#step({ type: 'opened', attempt, nowMs: clock.nowMs() }),
      received: (chunk) => {
        const frames = framesOf(parser, chunk);
        if (typeof frames === 'string') {
          this.#giveUp?.();
          this.#failed(attempt, frames);
          return;
        }
        for (const frame of frames) this.#step({ type: 'frame', attempt, nowMs: clock.nowMs(), frame });
      },
      ended: (why) => this.#failed(attempt, why),
    });
  }

  #failed(attempt: number, why: string): void {
    const { clock, random } = this.#options.host;
    this.#step({ type: 'failed', attempt, nowMs: clock.nowMs(), random: random.fraction(), why });
  }
}

/** Returns the frames in a chunk, or an error message if it is malformed. */
function framesOf(parser: SseParser, chunk: Uint8Array): readonly WatchFrame[] | string {
  try {
    return parser
      .push(chunk)
      .map(decodeFrame)
      .filter((frame) => frame !== undefined);
  } catch (error) {
    return describeError(error);
  }
}
