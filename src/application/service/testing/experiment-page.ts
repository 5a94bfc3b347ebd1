import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';

/** @internal What the console reports of an action. */
export interface PressedOutcome {
  readonly state: 'done' | 'failed' | 'blocked';
  readonly text: string;
  readonly isConfirmed?: boolean;
  readonly pressFirst?: number;
  readonly obstacles?: readonly string[];
}

interface Frame {
  readonly sessionId: string;
  readonly steps: readonly { readonly id: string }[];
  readonly problem?: string;
}

/** @internal Drives an experiment through the console's API, as its page does, but without a browser. */
export class ExperimentPageClient {
  readonly firstFrame: Frame;
  readonly #origin: string;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #closed: AbortController;

  /** `address` is the front page's address with its token. */
  static async open(address: URL, system: string, lesson?: string): Promise<ExperimentPageClient> {
    const { origin } = address;
    const entry = await fetch(address, { redirect: 'manual' });
    const headers = { cookie: entry.headers.get('set-cookie')?.split(';')[0] ?? '', origin };

    const closed = new AbortController();
    const query = lesson === undefined ? '' : `?lesson=${lesson}`;
    const url = `${origin}/api/showcases/${system}/experiment${query}`;
    const response = await fetch(url, { headers, signal: closed.signal });
    if (!response.ok || response.body === null) throw new Error(`${url} responded ${response.status}.`);

    const frame = Promise.withResolvers<Frame>();
    const lines = createInterface(Readable.from(response.body, { objectMode: false }));
    lines.on('line', (line) => line.startsWith('data:') && frame.resolve(JSON.parse(line.slice(5))));
    lines.on('error', frame.reject);
    lines.on('close', () => frame.reject(new Error(`${url} ended without a frame.`)));
    return new ExperimentPageClient(origin, headers, closed, await frame.promise);
  }

  private constructor(
    origin: string,
    headers: Record<string, string>,
    closed: AbortController,
    frame: Frame,
  ) {
    this.#origin = origin;
    this.#headers = headers;
    this.#closed = closed;
    this.firstFrame = frame;
  }

  /** `number` counts from 1, as on the page. */
  async pressStep(number: number): Promise<PressedOutcome> {
    const { sessionId, steps } = this.firstFrame;
    const url = `${this.#origin}/api/experiments/${sessionId}/${steps[number - 1]?.id}`;
    const response = await fetch(url, { method: 'POST', headers: this.#headers });
    return (await response.json()) as PressedOutcome;
  }

  /** Resolves to the replay of the step's last run. */
  async replayOfStep(number: number): Promise<unknown> {
    const { sessionId, steps } = this.firstFrame;
    const url = `${this.#origin}/api/experiments/${sessionId}/${steps[number - 1]?.id}/replay`;
    return (await fetch(url, { headers: this.#headers })).json();
  }

  close(): void {
    this.#closed.abort();
  }
}
