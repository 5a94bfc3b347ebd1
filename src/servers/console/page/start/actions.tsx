import type { ReactNode } from 'react';
import type { ActionView, ExperimentFrame } from '../../showcase/wire.ts';
import type { LiveExperiment } from './use-experiment.ts';

interface ActionsProps {
  readonly frame: ExperimentFrame;
  readonly experiment: LiveExperiment;
}

export function Steps({ frame, experiment }: ActionsProps): ReactNode {
  const next = frame.steps.find(({ outcome }) => outcome?.state !== 'done');
  return (
    <ol>
      {frame.steps.map((step) => (
        <li
          key={step.id}
          aria-current={step === next && 'step'}
          data-last={step.id === frame.lastActionId}
          data-state={step.outcome?.state}
        >
          <ActionButton action={step} experiment={experiment} />
          <p className="expectation">{step.expectation}</p>
          <Outcome action={step} experiment={experiment} />
        </li>
      ))}
    </ol>
  );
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
      <Outcome action={shown} experiment={experiment} />
    </>
  );
}

export function HealButton({ frame: { heal, lastActionId }, experiment }: ActionsProps): ReactNode {
  return (
    <div className="buttons">
      <Outcome action={lastActionId === heal.id ? heal : undefined} experiment={experiment} />
      <button type="button" onClick={() => experiment.run(heal)}>
        {heal.label}
      </button>
    </div>
  );
}

interface ActionProps<Action> {
  readonly action: Action;
  readonly experiment: LiveExperiment;
}

/** It is never `disabled`, which would take the keyboard's focus away while its action runs. */
function ActionButton({ action, experiment }: ActionProps<ActionView>): ReactNode {
  const isBusy = experiment.pendingId !== undefined;
  return (
    <button
      type="button"
      aria-disabled={isBusy}
      onClick={isBusy ? undefined : () => experiment.run(action)}
    >
      {action.label}
    </button>
  );
}

function Outcome({ action, experiment }: ActionProps<ActionView | undefined>): ReactNode {
  const isPending = action !== undefined && action.id === experiment.pendingId;
  const state = isPending ? 'running' : action?.outcome?.state;
  return (
    <output className="outcome" data-state={state}>
      {state === 'running' ? 'Running…' : action?.outcome?.text}
    </output>
  );
}
