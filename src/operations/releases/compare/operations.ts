import type { DeclaredOperation, DeclaredSchema, DeclaredService } from '../declarations/wire.ts';
import { breakingChange, getOwnRecordValue, type ReleaseChange, warningReleaseChange } from './change.ts';
import { compareValueSchemas } from './values.ts';

const addBeside = 'Keep the operation as it was, and add a new one beside it.';

/** Returns the route without the names of its path parameters, which requests do not carry. */
const routeOf = ({ route }: DeclaredOperation): string => route.replaceAll(/:\w+/g, ':');

const parametersOf = ({ route }: DeclaredOperation): string[] => route.match(/(?<=:)\w+/g) ?? [];

export function compareDeclaredOperations(
  service: string,
  before: DeclaredService,
  after: DeclaredService,
): ReleaseChange[] {
  return Object.entries(before.operations).flatMap(([name, old]) => {
    const id = `operation:${service}.${name}`;
    const current =
      Object.values(after.operations).find((each) => routeOf(each) === routeOf(old)) ??
      getOwnRecordValue(after.operations, name);
    if (current !== undefined)
      return [
        ...compareTerms(id, old, current),
        ...compareBodyLimits(id, old, current),
        ...compareSchemas(id, old, current),
      ];

    const remedy = 'Keep it, and remove it in a release after its last caller is gone.';
    return breakingChange(id, `${old.route} is removed, and old callers may still use it.`, remedy);
  });
}

function compareTerms(id: string, old: DeclaredOperation, current: DeclaredOperation): ReleaseChange[] {
  const changes: ReleaseChange[] = [];
  const report = (problem: string, remedy = addBeside): number =>
    changes.push(breakingChange(id, problem, remedy));

  const oldNames = parametersOf(old);
  const newNames = parametersOf(current);
  const isReordered =
    oldNames.every((name) => newNames.includes(name)) && oldNames.join() !== newNames.join();
  if (routeOf(old) !== routeOf(current) || isReordered)
    report(`It moves from ${old.route} to ${current.route}.`);
  else if (old.request !== current.request)
    report(`Its input moves from ${old.request} to ${current.request}.`);

  if (old.acceptsForm && !current.acceptsForm)
    report('It no longer accepts a form, which old pages may still post.', 'Keep "form" until none does.');

  if (old.auth !== 'required' && current.auth === 'required')
    report(
      'It now requires a user, and old callers may have none.',
      "Use auth: 'optional' until all send one.",
    );

  const { callers } = current;
  const shutOut = callers && (old.callers ?? ['other services']).filter((name) => !callers.includes(name));
  if (shutOut?.length) report(`It no longer admits ${shutOut.join(', ')}.`, 'Remove their calls first.');

  // A caller that expects no response body ignores any that is sent.
  if (old.response !== 'nothing' && old.response !== current.response)
    report(`It returns ${current.response} in place of ${old.response}.`);
  else if (
    old.response === current.response &&
    !current.statuses.some((each) => old.statuses.includes(each))
  )
    report(`Its status changes from ${old.statuses.join(' or ')} to ${current.statuses.join(' or ')}.`);

  const losesStoredKey = old.hasIdempotencyKey && !current.hasIdempotencyKey;
  const losesHandlerKey = old.isKeyedByHandler && !current.isKeyedByHandler && !current.hasIdempotencyKey;
  const losesKey = losesStoredKey || losesHandlerKey;
  if (losesKey || (old.isRetryable && !current.isRetryable)) {
    const loss = losesKey ? 'loses its idempotency key' : 'is no longer idempotent';
    report(`It ${loss}, and old callers repeat their requests.`, 'Keep it safe to repeat.');
  }

  for (const [reason, { status }] of Object.entries(old.errors)) {
    const failure = getOwnRecordValue(current.errors, reason);
    if (failure !== undefined && failure.status !== status)
      report(`The status of its failure ${reason} changes.`, 'Keep the status, and add a new failure.');
  }
  return changes;
}

function compareBodyLimits(
  id: string,
  old: DeclaredOperation,
  current: DeclaredOperation,
): ReleaseChange[] {
  const changes: ReleaseChange[] = [];
  const remedy = 'Keep the limit until no caller sends such a body.';

  const { bodyBytesMax: oldBytesMax } = old;
  const { bodyBytesMax } = current;
  if (oldBytesMax !== undefined && bodyBytesMax !== undefined) {
    const problem = `Its bytesMax falls from ${oldBytesMax} to ${bodyBytesMax}, and callers may send more.`;
    if (bodyBytesMax < oldBytesMax) changes.push(breakingChange(id, problem, remedy));
  } else if (old.acceptsForm && current.acceptsForm && oldBytesMax !== bodyBytesMax) {
    const from = oldBytesMax ?? "the service's body limit";
    const to = bodyBytesMax ?? "the service's body limit";
    changes.push(warningReleaseChange(id, `Its bytesMax changes from ${from} to ${to}.`, remedy));
  }

  const { uploadTypes: allowed = ['*/*'] } = current;
  const isAllowed = (type: string): boolean =>
    [type, type.replace(/\/.*/, '/*'), '*/*'].some((each) => allowed.includes(each));
  const refused = (old.uploadTypes ?? ['*/*']).filter((type) => !isAllowed(type));
  if (refused.length > 0)
    changes.push(breakingChange(id, `It no longer accepts uploads of ${refused.join(', ')}.`, remedy));
  return changes;
}

/** Returns the old input with the new names of its path parameters, which are matched by position. */
function inputAsReceived(old: DeclaredOperation, current: DeclaredOperation): DeclaredSchema {
  const { input } = old.accepts;
  if (typeof input !== 'object' || !input.properties || routeOf(old) !== routeOf(current)) return input;

  const oldNames = parametersOf(old);
  const newNames = parametersOf(current);
  const rename = (name: string): string => newNames[oldNames.indexOf(name)] ?? name;
  const fields = Object.entries(input.properties).map(([name, field]) => [rename(name), field]);
  return { ...input, properties: Object.fromEntries(fields), required: (input.required ?? []).map(rename) };
}

function compareSchemas(id: string, old: DeclaredOperation, current: DeclaredOperation): ReleaseChange[] {
  const sent: DeclaredOperation['accepts'] = { ...old.accepts, input: inputAsReceived(old, current) };
  const requests = Object.entries(current.accepts).flatMap(([name, reader]) =>
    compareValueSchemas({ id, flow: 'request', name, writer: sent[name], reader }),
  );
  const responses = Object.entries(old.response === current.response ? old.returns : {}).flatMap(
    ([name, reader]) =>
      compareValueSchemas({ id, flow: 'response', name, writer: current.returns[name], reader }),
  );
  const failures = Object.entries(old.errors).flatMap(([reason, { data: reader }]) => {
    const failure = getOwnRecordValue(current.errors, reason);
    if (failure === undefined) {
      const problem = `Its failure ${reason} is removed or renamed, and old callers may look for it.`;
      return warningReleaseChange(id, problem, 'Keep the name for as long as that failure can occur.');
    }
    return compareValueSchemas({
      id,
      flow: 'response',
      name: `errors.${reason}`,
      writer: failure.data,
      reader,
    });
  });
  return [...requests, ...responses, ...failures];
}
