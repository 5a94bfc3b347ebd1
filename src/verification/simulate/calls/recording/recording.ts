import { unescape as unescapeUri } from 'node:querystring';
import { fieldNamesInJsonPath, jsonLeavesOf } from '../../primitives/values.ts';
import type {
  CallableOperation,
  CallGenerationContext,
  CallReply,
  CallScript,
  ScriptReplies,
  SimulatedCall,
  SimulatedCallSource,
} from '../../run/call.ts';
import { sendRequest } from '../request.ts';
import { ValueCarrier } from './carrier.ts';
import type { ProtocolCall, RecordedHttpExchange } from './exchange.ts';
import { readHar } from './har.ts';
import { RecordedResponseValueIndex } from './links.ts';
import { recordedOperationOf } from './operation.ts';
import { protocolCallsOf } from './protocols/calls.ts';
import { type RecordedRoute, routeOf } from './route.ts';
import { createRedactor } from './secrets.ts';

const tokenField = /^((access|auth)_?)?token$|^jwt$/i;
/** Headers that describe the client or the format, and hold nothing from a response. */
const fixedHeader =
  /^(host|origin|user-agent|accept.*|content-type|cache-control|priority|dnt|rsc|upgrade-.*)$/;

interface RecordedRequest extends ProtocolCall {
  readonly operation: CallableOperation;
  readonly route: RecordedRoute;
}

/** Repeats the requests of a HAR file, with the ids, tokens and cookies of the new responses. */
export class RecordedCallSource implements SimulatedCallSource {
  readonly script: CallScript;
  readonly recordedAtMs: number | undefined;
  readonly toleratesServerErrors = true;
  readonly redact: (text: string) => string;
  /** The doubts about each call, from its first replay. Later ones are the explorer's rearrangements. */
  readonly #doubts = new Map<number, ReadonlySet<string>>();
  readonly #requests: readonly RecordedRequest[];
  readonly #links: RecordedResponseValueIndex;
  /** Whether the recording has no cookies and no `Authorization`, which Chrome strips by default. */
  readonly #isSanitized: boolean;

  constructor(file: string, service: string, redactEnvironment: (text: string) => string = String) {
    const recorded = readHar(file);
    const exchanges = protocolCallsOf(recorded);
    this.recordedAtMs = recorded[0]?.sentAtMs;
    this.redact = createRedactor(exchanges);
    this.#links = new RecordedResponseValueIndex(exchanges);
    this.#requests = exchanges.map((exchange, index) => {
      const route = routeOf(exchange, index, this.#links, redactEnvironment);
      return { ...exchange, route, operation: recordedOperationOf(exchange, route, service) };
    });
    this.script = {
      steps: this.#requests,
      unrouted: unroutedCallOf(exchanges, service),
      callAt: (index, replies) => this.#callAt(index, replies),
    };
    this.#isSanitized = exchanges.every(
      ({ request }) =>
        request.headers.authorization === undefined && Object.keys(request.cookies).length === 0,
    );
  }

  get operations(): CallableOperation[] {
    return [...new Map(this.#requests.map(({ operation }) => [operation.name, operation])).values()];
  }

  get notes(): string[] {
    return this.#requests.flatMap(({ request, reply, label, operation }, index) => {
      const lacksResult = label !== undefined && reply.status === 200 && reply.body === '';
      const files = request.body?.missingFiles ?? [];
      return [
        ...files.map((file) => `The recorder left out the upload ${file}, so a small PNG image was sent.`),
        ...(request.lacksBody ? ['The recorder left out its body, as it does with an upload.'] : []),
        ...(lacksResult ? ['The recorder left out its response, so it is taken to have succeeded.'] : []),
        ...(this.#doubts.get(index) ?? []),
      ].map((text) => `Call ${index + 1}, ${operation.name}: ${text}`);
    });
  }

  async propose({ history }: Pick<CallGenerationContext, 'history'>): Promise<SimulatedCall[]> {
    const next = history.length;
    if (next >= this.#requests.length) return [];

    const call = this.#callAt(
      next,
      history.map(({ reply }) => reply),
    );
    return call ? [call] : [];
  }

  /** Returns undefined if the request needs a response that has not come yet. */
  #callAt(index: number, replies: ScriptReplies): SimulatedCall | undefined {
    const {
      request,
      operation,
      route,
      reply,
      label,
      hasUnnamedArguments,
      target = label,
    } = this.#requests[index] as RecordedRequest;
    const carrier = new ValueCarrier(this.#links, index, replies);

    const input: Record<string, unknown> = {};
    for (const { kind, key, value, name } of route.segments) {
      const carried = kind === 'fixed' ? carrier.carryText(value, name) : carrier.carry(value, name);
      if (kind === 'id' || carried !== value) input[key] = carried;
    }

    const subject = hasUnnamedArguments
      ? [request.path, label, 'argument'].filter(Boolean).join(' ')
      : (target ?? request.path);
    if (hasUnnamedArguments) carrier.expectUnnamedId(subject);
    if (request.query) input.query = carrier.carry(request.query.value, subject);
    if (request.body) input.body = carrier.carry(request.body.value, subject);

    const headers = mapValues(request.headers, (value, name) =>
      fixedHeader.test(name) ? value : String(carrier.carry(value, name)),
    );

    const earlier = replies.slice(0, index).filter((each) => each !== undefined);
    const jar: Record<string, string> = Object.assign({}, ...earlier.map(({ cookies }) => cookies));
    const cookies = mapValues(request.cookies, (text, name) => {
      const value = unescapeUri(text);
      return carrier.counterpartOf(value, `${name} token`) ?? jar[name] ?? value;
    });
    if (carrier.isEarly) return undefined;
    if (!this.#doubts.has(index)) this.#doubts.set(index, carrier.doubts);

    const wasSignedIn = this.#isSanitized && reply.status !== 401;
    const credentials = wasSignedIn ? { cookies: jar, token: latestToken(earlier) } : { cookies };
    return { operation, input, caller: { name: 'recorded', headers, ...credentials } };
  }
}

function mapValues<From, To>(
  record: Readonly<Record<string, From>>,
  change: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value, key)]));
}

function latestToken(replies: readonly CallReply[]): string | undefined {
  const found = jsonLeavesOf(replies.map(({ body }) => body)).findLast((leaf) =>
    tokenField.test(fieldNamesInJsonPath(leaf).at(-1) ?? ''),
  );
  return typeof found?.value === 'string' ? found.value.replace(/^Bearer /, '') : undefined;
}

/** The path begins like a recorded one, because middleware is often mounted under a prefix such as `/api`. */
function unroutedCallOf([first]: readonly RecordedHttpExchange[], service: string): SimulatedCall {
  const prefix = first?.request.path.split('/')[1] || 'api';
  const path = `/${prefix}/holdfast/has/no/route`;
  const send: CallableOperation['send'] = (_, { address }) =>
    sendRequest(address(service), {
      method: 'GET',
      path,
      query: '',
      headers: {},
      cookies: {},
      body: undefined,
    });
  return { operation: { name: `GET ${path}`, service, method: 'GET', send }, input: {} };
}
