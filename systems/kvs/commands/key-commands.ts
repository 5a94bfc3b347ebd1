import type { CommandContext, SystemCommand } from 'holdfast/topology';
import { memberText } from '../replica/member-text.ts';
import { type Arguments, readArguments } from './arguments.ts';
import { type ReplicaRequest, type ReplicaResponse, refusalIn, send } from './request.ts';
import { forgetToken, keepToken, readToken } from './token-file.ts';

const reading = ['replica', 'fresh'] as const;
const writing = [...reading, 'copies'] as const;

const usages = {
  put: 'put <key> <value> [--copies N] [--replica N|host:port] [--fresh]',
  get: 'get <key> [--replica N|host:port] [--fresh]',
  delete: 'delete <key> [--copies N] [--replica N|host:port] [--fresh]',
} as const;

/** `holdfast kvs put greeting '"hello"'` */
export const put: SystemCommand = {
  name: 'put',
  summary: 'store a value: JSON, or else a literal string',
  usage: usages.put.slice('put '.length),
  async run(context) {
    const given = readArguments(context.args, usages.put, writing, { min: 2, max: 2 });
    const [key = '', value = ''] = given.words;
    const body = `{"value":${isJson(value) ? value : JSON.stringify(value)}}`;
    return write(context, given, { method: 'PUT', path: pathOf(key), body });
  },
};

export const deleteKey: SystemCommand = {
  name: 'delete',
  summary: 'delete a key',
  usage: usages.delete.slice('delete '.length),
  async run(context) {
    const given = readArguments(context.args, usages.delete, writing, { min: 1, max: 1 });
    return write(context, given, { method: 'DELETE', path: pathOf(given.words[0] ?? '') });
  },
};

export const get: SystemCommand = {
  name: 'get',
  summary: 'show the value of a key, as JSON',
  usage: usages.get.slice('get '.length),
  async run(context) {
    const given = readArguments(context.args, usages.get, reading, { min: 1, max: 1 });
    const response = await sendInSession(context, given, {
      method: 'GET',
      path: pathOf(given.words[0] ?? ''),
    });
    if (response.status !== 200) return refused(context, response);
    // Print the value as it was written, so that numbers keep all their digits.
    context.print(memberText(response.text, 'value') ?? response.text);
    return 0;
  },
};

async function write(context: CommandContext, given: Arguments, request: ReplicaRequest): Promise<number> {
  const response = await sendInSession(context, given, request);
  if (response.status >= 300) return refused(context, response);
  context.print(`${response.fields.result} on ${response.replica}`);
  if (response.status === 202) {
    context.complain('The write is persisted on that replica, but the requested copies are not confirmed.');
  }
  return 0;
}

/** Each command continues the causal session of the previous one, on any replica. */
async function sendInSession(
  context: CommandContext,
  given: Arguments,
  request: ReplicaRequest,
): Promise<ReplicaResponse> {
  const token = given.fresh ? '' : readToken(context.dataFolder);
  const headers = {
    ...(token === '' ? {} : { 'causal-metadata': token }),
    ...(given.copies === undefined ? {} : { copies: given.copies }),
  };
  const response = await send(context, given.replica, { ...request, headers });
  const metadata = response.fields['causal-metadata'];
  // Empty metadata comes from a fresh session, which also discards the previous token.
  if (metadata === '') forgetToken(context.dataFolder);
  else if (typeof metadata === 'string') keepToken(context.dataFolder, metadata);
  return response;
}

function refused(context: CommandContext, response: ReplicaResponse): number {
  context.complain(refusalIn(response));
  if (String(response.fields.error).startsWith('Causal dependencies')) {
    context.complain(
      'The replica is behind what an earlier command saw. Try again, or ignore that with --fresh.',
    );
  }
  return 1;
}

function pathOf(key: string): string {
  return `/kvs/${encodeURIComponent(key)}`;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
