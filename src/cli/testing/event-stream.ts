/** Server-sent events, as text that comes bit by bit. */
export class EventStream {
  readonly #reader: ReadableStreamDefaultReader<string>;
  #told = '';

  private constructor(reader: ReadableStreamDefaultReader<string>) {
    this.#reader = reader;
  }

  static async open(url: string, cookie: string): Promise<EventStream> {
    const { body, status } = await fetch(url, { headers: { cookie } });
    if (body === null) throw new Error(`${url} returned status ${status} without a body.`);
    return new EventStream(body.pipeThrough(new TextDecoderStream()).getReader());
  }

  /** Resolves with the first match behind the last one. Rejects when the stream ends before it comes. */
  async next(pattern: RegExp): Promise<RegExpExecArray> {
    for (;;) {
      const found = pattern.exec(this.#told);
      if (found !== null) {
        this.#told = this.#told.slice(found.index + found[0].length);
        return found;
      }
      const { value, done } = await this.#reader.read();
      if (done) throw new Error(`The stream has ended, and ${pattern} did not come.`);
      this.#told += value;
    }
  }

  close(): Promise<void> {
    return this.#reader.cancel();
  }
}
