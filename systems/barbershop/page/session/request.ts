import { limits } from '../limits.ts';
import { dropSession, keepSession, type Session, session } from './session.ts';

/** A failed request, with a message for the user. */
export class RequestError extends Error {
  /** 0 if no response arrived. */
  readonly status: number;
  /** What is wrong with each field of a form. */
  readonly fields: Readonly<Record<string, string>>;

  constructor(status: number, message: string, fields: Readonly<Record<string, string>> = {}) {
    super(message);
    this.status = status;
    this.fields = fields;
  }
}

const away = 'The barbershop cannot be reached right now. Try again in a moment.';
const ended = 'Your session has ended. Sign in to go on where you were.';

/** Sends a request to the gateway as the signed-in user. Rejects with a `RequestError`. */
export async function request<Body>(method: string, path: string, body?: unknown): Promise<Body> {
  const current = await freshSession();
  try {
    return await send<Body>(method, path, body, current?.token);
  } catch (error) {
    // Another tab, or another device, may have ended it; or begun a new one meanwhile.
    if (isRefusal(error) && session.value?.token === current?.token) dropSession(ended);
    throw error;
  }
}

const isRefusal = (error: unknown): boolean => error instanceof RequestError && error.status === 401;

let refreshing: Promise<void> | undefined;

/** The session, with a token that is good for a while. */
export async function freshSession(): Promise<Session | undefined> {
  const current = session.value;
  if (current === undefined) return undefined;
  if (current.endsAtMs - Date.now() > limits.tokenLeftMs) return current;
  refreshing ??= refresh(current).finally(() => {
    refreshing = undefined;
  });
  await refreshing;
  if (session.value === undefined) throw new RequestError(401, ended);
  return session.value;
}

async function refresh(current: Session): Promise<void> {
  try {
    const { token } = await send<{ token: string }>(
      'POST',
      '/authen/authen/refresh',
      undefined,
      current.token,
    );
    if (session.value?.userId === current.userId) keepSession({ ...session.value, token });
  } catch (error) {
    // The old one may still be good for a while: until then it is tried again.
    if (isRefusal(error)) dropSession(ended);
  }
}

/** Sends a request with the given token, or anonymously. */
export async function send<Body>(
  method: string,
  path: string,
  body: unknown,
  token: string | undefined,
): Promise<Body> {
  const headers: Record<string, string> = {};
  if (token !== undefined) headers.authorization = `Bearer ${token}`;
  if (body !== undefined) headers['content-type'] = 'application/json';
  let reply: Response;
  let text: string;
  try {
    const signal = AbortSignal.timeout(limits.requestMs);
    const sent = body === undefined ? null : JSON.stringify(body);
    reply = await fetch(path, { method, headers, body: sent, signal });
    text = await reply.text();
  } catch {
    throw new RequestError(0, away);
  }
  const answer = reply.headers.get('content-type')?.startsWith('text/csv') ? text : parsed(text);
  if (reply.ok) return answer as Body;
  throw errorOf(reply.status, answer);
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** `{"detail":"..."}`, or `{"username":["..."]}` for the fields of a form. */
function errorOf(status: number, answer: unknown): RequestError {
  const { detail, ...others } = (answer ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof detail === 'string' && status < 500) return new RequestError(status, detail);
  const fields = Object.entries(others).flatMap(([name, told]) =>
    Array.isArray(told) ? [[name, told.join(' ')] as const] : [],
  );
  if (status === 400 && fields.length > 0) {
    return new RequestError(status, 'Please correct the marked fields.', Object.fromEntries(fields));
  }
  return new RequestError(status, away);
}
