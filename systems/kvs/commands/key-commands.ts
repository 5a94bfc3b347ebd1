import { jsonOrUndefined } from 'holdfast/std';
import type { CommandContext } from 'holdfast/topology';
import { rawJsonPropertyText } from '../replica/member-text.ts';
import { type CommandArguments, defineCommand } from './define.ts';
import {
  printReplicaRefusal,
  type ReplicaRequest,
  type ReplicaResponse,
  sendToReplica,
} from './request.ts';
import { deleteSavedCausalToken, readSavedCausalToken, saveCausalToken } from './token-file.ts';

/** The command `holdfast kvs put greeting '"hello"'`, which stores a JSON value under a key. */
export const putCommand = defineCommand({
  name: 'put',
  summary: 'store a value: JSON, or else a literal string',
  usage: '<key> <value> [--copies N] [--replica N|host:port] [--fresh]',
  options: ['copies', 'replica', 'fresh'],
  wordCounts: [2],
  async run(context, given) {
    const [, value = ''] = given.words;
    const body = `{"value":${jsonOrUndefined(value) === undefined ? JSON.stringify(value) : value}}`;
    return reportWrite(context, await sendInSession(context, given, 'PUT', body));
  },
});

export const deleteCommand = defineCommand({
  name: 'delete',
  summary: 'delete a key',
  usage: '<key> [--copies N] [--replica N|host:port] [--fresh]',
  options: ['copies', 'replica', 'fresh'],
  wordCounts: [1],
  run: async (context, given) => reportWrite(context, await sendInSession(context, given, 'DELETE')),
});

export const getCommand = defineCommand({
  name: 'get',
  summary: 'show the value of a key, as JSON',
  usage: '<key> [--replica N|host:port] [--fresh]',
  options: ['replica', 'fresh'],
  wordCounts: [1],
  async run(context, given) {
    const response = await sendInSession(context, given, 'GET');
    if (response.status !== 200) return printReplicaRefusal(context, response);
    // Print the value as it was written, so that numbers keep all their digits.
    context.print(rawJsonPropertyText(response.text, 'value') ?? response.text);
    return 0;
  },
});

function reportWrite(context: CommandContext, response: ReplicaResponse): number {
  if (response.status >= 300) return printReplicaRefusal(context, response);
  context.print(`${response.fields.result} on ${response.replica}`);
  if (response.status === 202) {
    context.complain('The write is persisted on that replica, but the requested copies are not confirmed.');
  }
  return 0;
}

/** Each command continues the causal session of the previous one, on any replica. */
async function sendInSession(
  context: CommandContext,
  { words: [key = ''], replica, fresh, copies }: CommandArguments,
  method: ReplicaRequest['method'],
  body?: string,
): Promise<ReplicaResponse> {
  const token = fresh ? '' : readSavedCausalToken(context.dataFolder);
  const headers = {
    ...(token === '' ? {} : { 'causal-metadata': token }),
    ...(copies === undefined ? {} : { copies }),
  };
  const path = `/kvs/${encodeURIComponent(key)}`;
  const response = await sendToReplica(context, replica, { method, path, body, headers });
  const metadata = response.fields['causal-metadata'];
  // Empty metadata comes from a fresh session, which also discards the previous token.
  if (metadata === '') deleteSavedCausalToken(context.dataFolder);
  else if (typeof metadata === 'string') saveCausalToken(context.dataFolder, metadata);
  return response;
}
