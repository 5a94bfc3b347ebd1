import type { DeclaredSaga, DeclaredSagaStep, DeclaredService } from '../declarations/wire.ts';
import {
  addedEntries,
  breakingChange,
  getOwnRecordValue,
  type ReleaseChange,
  warningReleaseChange,
} from './change.ts';
import { compareValueSchemas } from './values.ts';

export function compareDeclaredSagas(
  service: string,
  before: DeclaredService,
  after: DeclaredService,
): ReleaseChange[] {
  return Object.entries(before.sagas).flatMap(([name, old]) => {
    const subject = `${service}.${name}`;
    const id = `saga:${subject}`;
    const current = getOwnRecordValue(after.sagas, name);
    if (current === undefined) {
      const remedy =
        'Keep it in "sagas" under this name, until `holdfast transactions ls` shows none unfinished.';
      return breakingChange(id, 'It is gone, so those in flight would never finish.', remedy);
    }

    return [
      ...compareValueSchemas({
        id,
        flow: 'sagaValue',
        name: 'input',
        writer: old.input,
        reader: current.input,
      }),
      ...compareSteps(subject, old, current),
    ];
  });
}

function compareSteps(saga: string, before: DeclaredSaga, after: DeclaredSaga): ReleaseChange[] {
  const added = addedEntries(before.steps, after.steps);

  const changes = Object.entries(before.steps).flatMap(([name, old]) => {
    const id = `step:${saga}.${name}`;
    const current = getOwnRecordValue(after.steps, name);
    if (current !== undefined) return compareStep(id, old, current);

    const successors = added.filter(([, { kind }]) => kind === old.kind).map(([each]) => each);
    const rename = `If it is now ${successors.join(' or ')}, give it formerName: '${name}'. Otherwise: `;
    const keep = 'Keep the step until no saga in flight has it; `when: () => false` skips it.';
    return breakingChange(
      id,
      'It is gone, so a saga in flight would be stuck at it.',
      successors.length > 0 ? rename + keep : keep,
    );
  });

  return [...changes, ...added.map(([name]) => describeAddedStep(`step:${saga}.${name}`))];
}

/** A saga's steps are fixed when it starts. */
const describeAddedStep = (id: string): ReleaseChange =>
  warningReleaseChange(
    id,
    'It is new, so the sagas in flight will skip it, and their later steps get no result from it.',
    'If they need it, let them finish first, or do its work in a step that they still have.',
  );

function compareStep(id: string, old: DeclaredSagaStep, current: DeclaredSagaStep): ReleaseChange[] {
  const replacement = describeReplacement(old, current);
  if (replacement !== undefined) {
    const remedy = 'Keep the step with `when: () => false`, and add one with another name.';
    return [breakingChange(id, replacement, remedy)];
  }

  const name = old.kind === 'signal' ? 'payload' : 'result';
  const changes = compareValueSchemas({
    id,
    flow: 'sagaValue',
    name,
    writer: old.value,
    reader: current.value,
  });
  if (old.hasCompensation && !current.hasCompensation) {
    const problem = 'It loses its compensation, so what it did for a saga in flight would not be undone.';
    changes.push(breakingChange(id, problem, 'Keep the compensation.'));
  }
  return changes;
}

/** Says why a saga that has begun the old step cannot go on with the current one, if so. */
function describeReplacement(old: DeclaredSagaStep, current: DeclaredSagaStep): string | undefined {
  // A `child` step is equivalent to a `repeat` step with one iteration.
  const becomesLoop = old.kind === 'child' && current.kind === 'repeat';
  if (old.kind !== current.kind && !becomesLoop)
    return `Its kind changes from ${old.kind} to ${current.kind}, which does not fit a saga in flight.`;

  if (old.target !== current.target) {
    const isAction = old.kind === 'remote' || old.kind === 'participant';
    const harm = isAction ? 'could not complete or undo the former' : 'would get the results of the former';
    return `It runs ${current.target} in place of ${old.target}, so a transaction in flight ${harm}.`;
  }

  if (old.collectsFailures !== current.collectsFailures)
    return 'Its collectFailures changes, and a saga in flight would get its results in the old form.';
  return undefined;
}

/** Compares the actions that the service performs as a participant in other services' transactions. */
export function compareParticipantActions(
  service: string,
  before: DeclaredService,
  after: DeclaredService,
): ReleaseChange[] {
  const { actions } = after;
  if (before.actions === undefined || actions === undefined) {
    const problem = 'Its actions cannot be compared, because `actions` needs a started service.';
    return [
      warningReleaseChange(`service:${service}`, problem, 'Use the context only inside the handlers.'),
    ];
  }

  return Object.entries(before.actions).flatMap(([name, writer]) => {
    const id = `action:${service}.${name}`;
    if (Object.hasOwn(actions, name))
      return writer
        ? compareValueSchemas({ id, flow: 'request', name: 'input', writer, reader: actions[name] })
        : [];

    const problem = 'It is gone, and a transaction in flight may have to run or compensate it.';
    return breakingChange(id, problem, 'Keep it until no coordinator has a transaction that uses it.');
  });
}
