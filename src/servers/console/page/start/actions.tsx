import { type ReactNode, useEffect, useRef } from 'react';
import type { ActionOutcome, ActionView, ExperimentFrame } from '../../showcase/wire.ts';
import { WithCommands } from './commands.tsx';
import type { LiveExperiment } from './use-experiment.ts';
import type { ReplayPlayer } from './use-replay.ts';

interface ActionsProps {
  readonly frame: ExperimentFrame;
  readonly experiment: LiveExperiment;
}

export function Steps({ frame, experiment, player }: ActionsProps & { player: ReplayPlayer }): ReactNode {
  const next = nextStepOf(frame);
  return (
    <ol>
      {frame.steps.map((step) => {
        const state = stateOf(step, experiment);
        return (
          <li
            key={step.id}
            aria-current={step === next && 'step'}
            data-shown={step.id === (player.action?.id ?? frame.lastActionId)}
            data-state={state}
            data-confirmed={state === 'done' && step.outcome?.isConfirmed === true}
          >
            <ActionButton action={step} experiment={experiment} />
            {(state === 'done' || state === 'failed') && (
              <button
                type="button"
                className="replay"
                aria-label={`Replay: ${step.label}`}
                onClick={() => player.select(step)}
              >
                Replay
              </button>
            )}
            <p className="expectation">
              {state === 'failed' && <b>Expected: </b>}
              {step.expectation}
            </p>
            <Outcome action={step} experiment={experiment} verdict={verdictOf(step, state)} />
          </li>
        );
      })}
    </ol>
  );
}

/** The step that a blocked one has just named, or else the first one that is not done. */
function nextStepOf({ steps, lastActionId }: ExperimentFrame): ActionView | undefined {
  const pressFirst = steps.find(({ id }) => id === lastActionId)?.outcome?.pressFirst;
  if (pressFirst !== undefined) return steps[pressFirst - 1];
  return steps.find(({ outcome }) => outcome?.state !== 'done');
}

type ActionState = ActionOutcome['state'] | undefined;

function stateOf(action: ActionView | undefined, { pendingId }: LiveExperiment): ActionState {
  return action !== undefined && action.id === pendingId ? 'running' : action?.outcome?.state;
}

function verdictOf({ outcome }: ActionView, state: ActionState): string | undefined {
  if (state === 'failed') return 'Not as expected. Seen:';
  if (state === 'blocked') return 'Not started.';
  if (state !== 'done') return undefined;
  return outcome?.isConfirmed ? 'As expected.' : 'Not checked.';
}

export function FreePlay({ frame, experiment }: ActionsProps): ReactNode {
  const shownId = experiment.pendingId ?? frame.lastActionId;
  const shown = Object.values(frame.controls)
    .flat()
    .find(({ id }) => id === shownId);

  return (
    <>
      <div className="controls">
        {Object.entries(frame.controls).map(([heading, actions]) => (
          <fieldset key={heading} className="buttons">
            <legend>{heading}</legend>
            {actions.map((action) => (
              <ActionButton key={action.id} action={action} experiment={experiment} />
            ))}
          </fieldset>
        ))}
      </div>
      <Outcome
        action={shown}
        experiment={experiment}
        verdict={stateOf(shown, experiment) === 'blocked' ? 'Not started.' : undefined}
      />
    </>
  );
}

export function HealButton({ frame, experiment }: ActionsProps): ReactNode {
  const { heal, lastActionId, runningDrill } = frame;
  const question =
    runningDrill && `The drill ${runningDrill} is running. Healing ends it without a verdict. Heal anyway?`;

  return (
    <div className="buttons">
      <Outcome action={lastActionId === heal.id ? heal : undefined} experiment={experiment} />
      <ActionButton action={heal} experiment={experiment} question={question} />
    </div>
  );
}

interface ActionProps<Action> {
  readonly action: Action;
  readonly experiment: LiveExperiment;
}

/**
 * Pressing another button makes the running action stop waiting. The running one is never `disabled`, which
 * would take the keyboard's focus away.
 */
function ActionButton(props: ActionProps<ActionView> & { question?: string | undefined }): ReactNode {
  const { action, experiment, question } = props;
  const isRunning = stateOf(action, experiment) === 'running';
  const press = (): void => {
    if (question === undefined || confirm(question)) void experiment.run(action);
  };

  return (
    <button type="button" aria-disabled={isRunning} onClick={isRunning ? undefined : press}>
      {action.label}
    </button>
  );
}

function Outcome(props: ActionProps<ActionView | undefined> & { verdict?: string | undefined }): ReactNode {
  const { action, experiment, verdict } = props;
  const state = stateOf(action, experiment);
  const obstacles = state === 'running' ? [] : (action?.outcome?.obstacles ?? []);

  // The result that the reader has waited for comes into view.
  const output = useRef<HTMLOutputElement>(null);
  const wasRunning = useRef(false);
  useEffect(() => {
    const isRunning = state === 'running';
    if (wasRunning.current && !isRunning && state !== undefined) {
      output.current?.scrollIntoView({ block: 'nearest' });
    }
    wasRunning.current = isRunning;
  }, [state]);

  return (
    <output ref={output} className="outcome" data-state={state}>
      {verdict && <b>{verdict} </b>}
      {state === 'running' ? 'Running…' : <WithCommands text={action?.outcome?.text ?? ''} />}
      {obstacles.length > 0 &&
        ` Broken at that moment: ${obstacles.join('; ')}. “Heal everything” ends that.`}
    </output>
  );
}
