/** Reads server-sent events incrementally, as text. */
export class ServerSentEventTextReader {
  readonly #reader: ReadableStreamDefaultReader<string>;
  #told = '';

  private constructor(reader: ReadableStreamDefaultReader<string>) {
    this.#reader = reader;
  }

  static async open(url: string, cookie: string): Promise<ServerSentEventTextReader> {
    const { body, status } = await fetch(url, { headers: { cookie } });
    if (body === null) throw new Error(`${url} returned status ${status} without a body.`);
    return new ServerSentEventTextReader(body.pipeThrough(new TextDecoderStream()).getReader());
  }

  /** Resolves with the next match after the previous one. Rejects if the stream ends first. */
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
