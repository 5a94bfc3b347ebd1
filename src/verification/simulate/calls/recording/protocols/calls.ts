import { withProtocolRefusal } from '../../refusals.ts';
import type { ProtocolCall, RecordedHttpExchange } from '../exchange.ts';
import { readGraphql } from './graphql.ts';
import { readServerAction } from './server-actions.ts';
import { readTrpc } from './trpc.ts';

/** Returns the calls that recorded requests make, each as its protocol defines an operation. */
export function protocolCallsOf(exchanges: readonly RecordedHttpExchange[]): ProtocolCall[] {
  const calls = exchanges.flatMap((exchange) => {
    const { request, reply } = exchange;
    const plain: ProtocolCall = {
      request,
      reply: withProtocolRefusal(reply),
      interpret: (actual) => actual,
    };
    return readServerAction(exchange) ?? readTrpc(exchange) ?? readGraphql(exchange) ?? [plain];
  });

  return calls.map((call) => {
    const isShared = calls.some(
      ({ label, target }) => label === call.label && target && target !== call.target,
    );
    return isShared && call.target ? { ...call, label: call.target } : call;
  });
}
