import { parse } from 'node:querystring';
import type { FastifyInstance } from 'fastify';
import type { ServiceContext } from '../../application/service/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { LeftSimulation, leave } from './escapes.ts';
import type { World } from './world.ts';

export interface SimulatedRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string | undefined;
}

export interface SimulatedResponse {
  status: number;
  readonly headers: Record<string, string>;
  text: string;
}

type Handler = (request: object, reply: object) => unknown;

interface RouteOptions {
  readonly method: string | readonly string[];
  readonly url: string;
  readonly handler: Handler;
  readonly onRequest?: unknown;
}

/** Gives an object whose missing members end the run with a clear error. */
export function only<T>(world: World, name: string, members: object, instead: string): T {
  return new Proxy(members, {
    get(target, key) {
      if (key in target || typeof key === 'symbol' || key === 'then') return Reflect.get(target, key);
      return leave(world, `used ${name}.${key}`, instead);
    },
  }) as T;
}

/**
 * Stands in for Fastify, whose sockets and streams cannot run on virtual time. It serves plain JSON routes.
 */
export class Router {
  readonly app: FastifyInstance;
  readonly #routes: (RouteOptions & { readonly pattern: RegExp; readonly isInternal: boolean })[] = [];
  readonly #requireKey: ServiceContext['requireKey'];

  constructor(world: World, requireKey: ServiceContext['requireKey']) {
    this.#requireKey = requireKey;
    const instead = 'use plain JSON routes, or typed handlers';
    const shorthand = (method: string) => (url: string, first: object, handler?: Handler) =>
      this.#add(
        { method, url, ...(handler ? { ...first, handler } : { handler: first as Handler }) },
        instead,
      );
    const methods = ['get', 'post', 'put', 'patch', 'delete'].map((name) => [
      name,
      shorthand(name.toUpperCase()),
    ]);
    const members = {
      ...Object.fromEntries(methods),
      route: (route: RouteOptions) => this.#add(route, instead),
      // A simulated process ends only by crashing.
      addHook(name: string): void {
        if (name !== 'onClose') throw new LeftSimulation(`added the hook ${name}`, instead);
      },
    };
    this.app = only(world, 'app', members, instead);
  }

  async handle(request: SimulatedRequest, hasKey: boolean, response: SimulatedResponse): Promise<void> {
    const { method, headers, text } = request;
    const [, path = '', query = ''] = /^([^?]*)\??(.*)$/s.exec(request.path) ?? [];
    const route = this.#routes.find(
      (each) => [each.method].flat().includes(method) && each.pattern.test(path),
    );
    if (route === undefined) throw new HoldfastError('not_found', `There is nothing at ${method} ${path}.`);
    if (route.isInternal && !hasKey)
      throw new HoldfastError('unauthenticated', 'This endpoint is internal.');
    const found = Object.entries(route.pattern.exec(path)?.groups ?? {});
    const params = Object.fromEntries(found.map(([name, value]) => [name, decodeURIComponent(value)]));
    const set = (change: () => unknown): object => {
      change();
      return reply;
    };
    const reply = {
      code: (status: number) => set(() => Object.assign(response, { status })),
      status: (status: number) => reply.code(status),
      header: (name: string, value: unknown) =>
        set(() => Object.assign(response.headers, { [name.toLowerCase()]: String(value) })),
      type: (value: string) => reply.header('content-type', value),
      send: (body: unknown = '') =>
        set(() =>
          Object.assign(response, { text: typeof body === 'string' ? body : JSON.stringify(body) }),
        ),
    };
    const body = text === undefined ? undefined : JSON.parse(text);
    const given = { method, url: request.path, headers, params, query: { ...parse(query) }, body };
    const returned = await route.handler(given, reply);
    if (returned !== undefined && returned !== reply) reply.send(returned);
  }

  #add(route: RouteOptions, instead: string): FastifyInstance {
    const { method, url, handler, onRequest = [], ...rest } = route;
    const hooks = [onRequest].flat();
    const option = hooks.some((hook) => hook !== this.#requireKey) ? 'onRequest' : Object.keys(rest)[0];
    if (option !== undefined) throw new LeftSimulation(`set ${option} on the route ${url}`, instead);
    const source = url.replaceAll('.', '\\.').replaceAll(/:(\w+)/g, '(?<$1>[^/]+)');
    this.#routes.push({
      method,
      url,
      handler,
      pattern: new RegExp(`^${source}$`),
      isInternal: hooks.length > 0,
    });
    // As in Fastify, a written segment wins over a parameter.
    const rank = (each: RouteOptions): string =>
      each.url.replaceAll(/[^/]+/g, (part) => (part[0] === ':' ? '1' : '0'));
    this.#routes.sort((a, b) => Number(rank(a) > rank(b)) - Number(rank(a) < rank(b)));
    return this.app;
  }
}
