import type { Agent, IncomingMessage } from 'node:http';
import { unescape as percentDecode } from 'node:querystring';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { keyHeaders } from '../../cluster-key/index.ts';
import { describeError, keyHeader, parseRetryAfterMs } from '../../std/index.ts';
import { clusterHttpAgent, clusterTls } from '../../tls/index.ts';
import { limits } from '../limits.ts';
import type { BatchSendResult } from './batch-processor.ts';
import { otlpJsonToProtobuf } from './protobuf.ts';
import { parseOtlpResponse } from './response.ts';
import type { OtlpExportTarget } from './target.ts';

/**
 * The HTTP status codes that OTLP defines as retryable
 * (https://opentelemetry.io/docs/specs/otlp/#failures-1).
 */
const retryable = new Set([429, 502, 503, 504]);

/** `problem` says what went wrong, also with a partial success. It has no secret in it. */
export type OtlpPostResult = BatchSendResult & { readonly problem?: string };

/** Sends one signal as OTLP over HTTP. */
export class OtlpEndpoint {
  readonly #target: OtlpExportTarget;
  readonly #headers: Record<string, string>;
  readonly #timeoutMs: number;
  /** Buffers of finished requests, for reuse. */
  readonly #spare: Buffer[] = [];
  readonly #agent: Agent;
  readonly #http: Pick<typeof import('node:https'), 'Agent' | 'request'>;

  constructor(target: OtlpExportTarget) {
    const { url, headers, protocol, compression, tls, timeoutMs = limits.exportTimeoutMs } = target;
    const { username, password, protocol: scheme } = new URL(url);
    const basic = Buffer.from(percentDecode(`${username}:${password}`)).toString('base64');
    this.#target = target;
    this.#timeoutMs = timeoutMs;
    const isMember = scheme === 'http:' && target.isInsecure !== true && clusterTls() !== undefined;
    this.#http = process.getBuiltinModule(scheme === 'https:' ? 'node:https' : 'node:http') as never;
    this.#agent = isMember
      ? clusterHttpAgent(2)
      : new this.#http.Agent({ keepAlive: true, maxSockets: 2, timeout: limits.connectionIdleMs, ...tls });
    this.#headers = {
      'user-agent': 'holdfast-otlp-exporter',
      ...(username + password === '' ? {} : { authorization: `Basic ${basic}` }),
      ...headers,
      'content-type': protocol === 'http/protobuf' ? 'application/x-protobuf' : 'application/json',
      ...(compression === 'gzip' ? { 'content-encoding': 'gzip' } : {}),
    };
  }

  /**
   * Posts a JSON body given as `pieces`. `key` is the same for a resent body, which lets Holdfast's collector
   * recognise a request whose response was lost. Other backends ignore it.
   */
  async post(pieces: readonly string[], key?: string): Promise<OtlpPostResult> {
    const { url, protocol, compression } = this.#target;
    const size = pieces.reduce((sum, piece) => sum + Buffer.byteLength(piece), 0);
    const memory = this.#memory(size);
    let end = 0;
    for (const piece of pieces) end += memory.write(piece, end);
    const json = memory.subarray(0, end);
    const encoded = protocol === 'http/protobuf' ? otlpJsonToProtobuf(json.toString()) : json;
    try {
      const body = compression === 'gzip' ? await promisify(gzip)(encoded) : encoded;
      const options = {
        method: 'POST',
        headers: {
          ...this.#headers,
          ...keyHeaders(this.#headers[keyHeader]),
          ...(key !== undefined && { 'idempotency-key': key }),
        },
        agent: this.#agent,
        ...(this.#timeoutMs > 0 && { signal: AbortSignal.timeout(this.#timeoutMs) }),
      };
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        this.#http.request(url, options, resolve).on('error', reject).end(body);
      });
      return await this.#outcomeOf(response);
    } catch (error) {
      return { outcome: 'later', problem: describeError(error) };
    } finally {
      // The buffer can be reused even with unsent bytes: their request already has its response, or its
      // connection is closed.
      if (memory.length === limits.requestBytesKeptMax) this.#spare.push(memory);
    }
  }

  async #outcomeOf(response: IncomingMessage): Promise<OtlpPostResult> {
    const { statusCode = 0, headers } = response;
    let bytes = Buffer.alloc(0);
    for await (const chunk of response) {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.length > limits.responseBytesMax) break;
    }
    const { message, rejected } = parseOtlpResponse(
      bytes,
      String(headers['content-type']),
      statusCode < 300,
    );
    const detail = message === '' ? '' : `: ${this.#redacted(message)}`;
    if (statusCode < 300) {
      if (rejected === 0 && detail === '') return { outcome: 'taken' };
      return { outcome: 'taken', problem: `the backend rejected ${rejected} records${detail}` };
    }
    const problem = `the backend responded ${statusCode}${detail}`;
    if (!retryable.has(statusCode)) return { outcome: 'refused', problem };
    const afterMs = parseRetryAfterMs(headers['retry-after'], Date.parse(String(headers.date))) ?? 0;
    return { outcome: 'later', problem, afterMs: Math.min(afterMs, limits.exportBackoffMaxMs) };
  }

  /** Removes credentials from a backend's error message, which may quote those that it refused. */
  #redacted(message: string): string {
    const given = [this.#headers.authorization ?? '', ...Object.values(this.#target.headers)];
    const secrets = [
      ...given.flatMap((value) => value.split(' ').slice(-1)),
      ...new URL(this.#target.url).searchParams.values(),
    ];
    const text = secrets.reduce(
      (rest, each) => (each.length < 4 ? rest : rest.replaceAll(each, '***')),
      message,
    );
    return text.replace(/\s+/g, ' ').slice(0, limits.responseCharsLoggedMax);
  }

  /**
   * Buffers are reused, because allocating one per request triggers a full GC every second or two, which
   * costs more than sending. Untouched pages use no memory.
   */
  #memory(size: number): Buffer {
    if (size > limits.requestBytesKeptMax) return Buffer.allocUnsafeSlow(size);
    return this.#spare.pop() ?? Buffer.allocUnsafeSlow(limits.requestBytesKeptMax);
  }

  async close(): Promise<void> {
    this.#agent.destroy();
  }
}
