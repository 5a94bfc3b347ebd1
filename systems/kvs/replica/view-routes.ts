import type { FastifyInstance, FastifyReply } from 'fastify';
import type { CausalStore, ViewChangeResult } from 'holdfast/causal-store';
import { guardUnlessLab, refuseCrossSite, type ServiceContext } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { addressFormatHint, parseAddress } from './address.ts';
import { bodyFieldOf, type KvsRequestBody } from './body.ts';
import { sendJson, sendUnknownWriteOutcome, sendWriteRefusedResponse } from './responses.ts';

interface ViewRoute {
  readonly Body: KvsRequestBody | undefined;
}

/** Adds the membership routes. Changes require the cluster key, if there is one, except in a lab. */
export function addMembershipRoutes(
  app: FastifyInstance,
  store: CausalStore,
  { env, requireKey }: Pick<ServiceContext, 'env' | 'requireKey'>,
): void {
  const guard = { onRequest: env.hasMadeUpKey ? refuseCrossSite : guardUnlessLab(env, requireKey) };
  app.get('/view', (_request, reply) => {
    sendJson(reply, 200, JSON.stringify({ view: store.view() }));
  });
  const turns = new Turns();
  const change = (address: string, present: boolean, reply: FastifyReply): void => {
    turns.take(address, (over) => {
      store.changeView(address, present, (result) => {
        send(reply, result, address, present);
        over();
      });
    });
  };
  app.put<ViewRoute>('/view', guard, ({ body }, reply) => {
    const address = textIn(body);
    if (parseAddress(address) === undefined) throw noAddress();
    change(address, true, reply);
  });
  app.delete<ViewRoute>('/view', guard, ({ body }, reply) => {
    // Any member can be removed, even one whose address PUT would reject.
    change(textIn(body), false, reply);
  });
}

/**
 * Serialises the changes of one address, so that each sees the result of the previous one. The service's
 * in-flight limit bounds the queue, and the store completes each change within its timeout.
 */
class Turns {
  readonly #last = new Map<string, Promise<void>>();

  take(address: string, make: (over: () => void) => void): void {
    const before = this.#last.get(address) ?? Promise.resolve();
    const turn = before.then(() => new Promise<void>(make));
    this.#last.set(address, turn);
    void turn.then(() => {
      if (this.#last.get(address) === turn) this.#last.delete(address);
    });
  }
}

function send(reply: FastifyReply, result: ViewChangeResult, address: string, present: boolean): void {
  if (result.kind === 'refused') refuse(reply, result);
  else if (result.kind === 'unsettled') sendUnknownWriteOutcome(reply);
  else if (result.kind === 'changed' && present) sendJson(reply, 201, '{"result":"added"}');
  else if (result.kind === 'changed') sendJson(reply, 200, '{"result":"deleted"}');
  else if (present) sendJson(reply, 200, '{"result":"already present"}');
  else if (parseAddress(address) === undefined) reply.send(noAddress());
  else sendJson(reply, 404, '{"error":"View has no such replica"}');
}

function textIn(body: KvsRequestBody | undefined): string {
  const address = bodyFieldOf(body, 'socket-address');
  if (typeof address !== 'string' || !address.isWellFormed()) {
    throw new HoldfastError('invalid_argument', 'Send the replica as {"socket-address":"10.0.0.1:8090"}');
  }
  return address;
}

function noAddress(): HoldfastError {
  return new HoldfastError('invalid_argument', `A socket address is ${addressFormatHint}`);
}

function refuse(reply: FastifyReply, { why, cause }: Extract<ViewChangeResult, { kind: 'refused' }>): void {
  if (why !== 'too-many') sendWriteRefusedResponse(reply, why, cause);
  else sendJson(reply, 409, '{"error":"The view has as many replicas as it may have: remove one first"}');
}
