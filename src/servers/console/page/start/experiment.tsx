import type { ReactNode } from 'react';
import type { Exchange, SystemOverview } from '../../showcase/wire.ts';
import { FreePlay, HealButton, Steps } from './actions.tsx';
import { Picture } from './picture.tsx';
import { Problem } from './problem.tsx';
import { useExperiment } from './use-experiment.ts';

interface ExperimentPageProps {
  readonly system: SystemOverview;
  readonly next: SystemOverview | undefined;
}

export function ExperimentPage({ system, next }: ExperimentPageProps): ReactNode {
  const experiment = useExperiment(system.name);
  const { frame } = experiment;

  return (
    <>
      <div className="intro">
        <h1>{system.question}</h1>
        <p>{system.description}</p>
      </div>
      <Problem text={experiment.problem} />
      {frame && (
        <div className="experiment" data-stale={!experiment.isConnected}>
          <section className="card steps" aria-labelledby="steps">
            <h2 id="steps">Steps</h2>
            <Steps frame={frame} experiment={experiment} />
            <a href={next ? `/start/${next.name}` : '/start'}>
              {next ? `Next experiment: ${next.name}` : 'Back to the front page'}
            </a>
          </section>
          <div className="stage">
            <section className="card" aria-labelledby="picture">
              <header>
                <h2 id="picture">Live processes</h2>
                <HealButton frame={frame} experiment={experiment} />
              </header>
              <Picture frame={frame} />
            </section>
            {Object.keys(frame.controls).length > 0 && (
              <section className="card" aria-labelledby="free-play">
                <h2 id="free-play">Free play</h2>
                <FreePlay frame={frame} experiment={experiment} />
              </section>
            )}
            <section className="card" aria-labelledby="requests">
              <h2 id="requests">Requests</h2>
              <Exchanges exchanges={frame.exchanges} />
            </section>
          </div>
        </div>
      )}
    </>
  );
}

function Exchanges({ exchanges }: { readonly exchanges: readonly Exchange[] }): ReactNode {
  return (
    <>
      <small>The newest comes first. Paste one into a terminal to send it yourself.</small>
      <ol className="exchanges">
        {exchanges.map(({ id, curl, status, response, tookMs }) => (
          <li key={id} data-failed={status === null || status >= 400}>
            <code>{curl}</code>
            <samp>
              <b>{status ?? 'No response'}</b> in {tookMs} ms {response}
            </samp>
          </li>
        ))}
      </ol>
    </>
  );
}
