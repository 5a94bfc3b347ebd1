import { useState } from 'react';
import type { RunningSystemList, RunningSystemSummary } from '../../../../operations/control/index.ts';
import { postConsoleAction } from '../live/act.ts';
import { observableValue, useObservable } from '../live/cell.ts';
import { liveSnapshot } from '../live/past.ts';
import { drillEvents } from '../live/stream.ts';
import { type FetchState, usePolledConsoleFetch } from '../live/use-response.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { type DrillProgress, drillProgressOf } from './progress.ts';
import { DrillProgressView } from './progress-view.tsx';
import { DrillReports } from './reports.tsx';

/** The screen that runs drills and shows their client metrics and verdicts. */
export function DrillsScreen() {
  const progress = drillProgressOf(useObservable(drillEvents));
  const marks = Object.values(useObservable(liveSnapshot)?.tables.marks ?? {});
  const running = progress?.isOver === false ? progress : undefined;
  const systems = usePolledConsoleFetch<RunningSystemList>('/api/systems');
  const experiment = systems.data?.experiment;
  return (
    <>
      <Heading title="Drills">{running && <StopButton label="Stop and remove faults" />}</Heading>
      {experiment !== undefined && (
        <div className="caution" role="status">
          <p>
            <b>An experiment with {experiment} is running.</b> No drill can start until it ends. Ending it
            removes its faults, and starts what it has killed.
          </p>
          <StopButton label="End the experiment" />
        </div>
      )}
      <div className="drills">
        <Catalogue running={running} list={systems} />
        <div>
          {progress === undefined ? (
            <EmptyState title="Choose a drill.">
              <p>
                Clients use the system while parts of it are killed, paused or cut off. Then the faults are
                removed, and the responses are checked against the guarantees of the system. It takes about
                half a minute.
              </p>
            </EmptyState>
          ) : (
            <DrillProgressView progress={progress} others={marks} />
          )}
          <DrillReports newestMs={progress?.report === undefined ? 0 : progress.lastMs} />
        </div>
      </div>
    </>
  );
}

function StopButton({ label }: { readonly label: string }) {
  const [isBusy, setBusy] = useState(false);
  return (
    <button
      type="button"
      className="stop"
      disabled={isBusy}
      onClick={() => {
        setBusy(true);
        void postConsoleAction('/api/drill/stop').finally(() => setBusy(false));
      }}
    >
      {isBusy ? 'Recovering' : label}
    </button>
  );
}

/** The system whose drills are shown. The selection persists across screens. */
const chosenSystem = observableValue<string | undefined>(undefined);

interface CatalogueProps {
  readonly running: DrillProgress | undefined;
  readonly list: FetchState<RunningSystemList>;
}

function Catalogue({ running, list: { data, trouble } }: CatalogueProps) {
  const [starting, setStarting] = useState<string | undefined>();
  const chosen = useObservable(chosenSystem);
  if (trouble !== undefined) return <EmptyState title={trouble} />;
  const systems: RunningSystemSummary[] = data?.systems.filter(({ drills }) => drills.length > 0) ?? [];
  const [mostDrilled] = systems.toSorted((a, b) => b.drills.length - a.drills.length);
  const system = systems.find(({ name }) => name === chosen) ?? mostDrilled;
  const isTaken = running !== undefined || starting !== undefined || data?.experiment !== undefined;
  const run = (drill: string, on: string): void => {
    setStarting(drill);
    void postConsoleAction('/api/drill', { drill, system: on }).finally(() => setStarting(undefined));
  };
  return (
    <section className="catalogue" aria-label="Available drills">
      <fieldset className="choice" aria-label="System">
        {systems.map(({ name }) => (
          <button
            key={name}
            type="button"
            aria-pressed={name === system?.name}
            onClick={() => chosenSystem.set(name)}
          >
            {name}
          </button>
        ))}
      </fieldset>
      {data?.refusal != null && <p className="wrong">{data.refusal}</p>}
      {system?.notice !== undefined && <p>{system.notice}</p>}
      {running && (
        <p>
          One drill at a time: {running.drill} of {running.system} is running.
        </p>
      )}
      {data !== undefined && systems.length === 0 && <p>No system defines a drill.</p>}
      <ul>
        {system?.drills.map(({ name, summary }) => (
          <li key={name}>
            <h2>{name}</h2>
            <button
              type="button"
              aria-label={`Run ${name} on ${system.name}`}
              disabled={isTaken || data?.refusal != null}
              aria-busy={starting === name || undefined}
              onClick={() => run(name, system.name)}
            >
              {starting === name ? 'Starting' : 'Run'}
            </button>
            <p>{summary}</p>
          </li>
        ))}
      </ul>
    </section>
  );
}
