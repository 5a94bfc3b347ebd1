import { type CSSProperties, type ReactNode, useRef } from 'react';
import type { Exchange, ExperimentFrame } from '../../showcase/wire.ts';
import { FreePlay, HealButton, Steps } from './actions.tsx';
import { CodeSection } from './code.tsx';
import type { ExperimentListing } from './listing.ts';
import { Picture, PictureNotes } from './picture.tsx';
import { Problem } from './problem.tsx';
import { ReplayCaption, ReplayControls } from './replay-controls.tsx';
import { SequenceDiagram } from './sequence-diagram.tsx';
import { type LiveExperiment, useExperiment } from './use-experiment.ts';
import { useHeight } from './use-height.ts';
import { useReplay } from './use-replay.ts';

interface ExperimentPageProps {
  readonly listing: ExperimentListing;
  readonly next: ExperimentListing | undefined;
}

export function ExperimentPage({ listing, next }: ExperimentPageProps): ReactNode {
  const experiment = useExperiment(listing.streamPath);
  const { frame } = experiment;

  return (
    <>
      <div className="intro">
        <h1>{listing.question}</h1>
        <p>{listing.description}</p>
      </div>
      <Problem text={experiment.problem ?? frame?.problem} />
      {frame && <Stage key={frame.sessionId} frame={frame} experiment={experiment} />}
      {frame?.hasCode && <CodeSection sessionId={frame.sessionId} />}
      <a href={next?.path ?? '/start'}>
        {next ? `Next experiment: ${next.question}` : 'Back to the front page'}
      </a>
    </>
  );
}

function Stage({ frame, experiment }: { frame: ExperimentFrame; experiment: LiveExperiment }): ReactNode {
  const player = useReplay(frame);
  const { row, past, before, speed } = player;
  const pinned = useRef<HTMLElement>(null);
  const style = { '--pinned-height': `${useHeight(pinned)}px` } as CSSProperties;

  return (
    <div className="experiment" data-stale={!experiment.isConnected} style={style}>
      <section className="card steps" aria-labelledby="steps">
        <header>
          <h2 id="steps">Steps</h2>
          <HealButton frame={frame} experiment={experiment} />
        </header>
        <Steps frame={frame} experiment={experiment} player={player} />
        {frame.hasCode && <a href="#code">Read the code, and change it</a>}
      </section>
      <div className="stage">
        <section
          ref={pinned}
          className="card live"
          aria-label="Processes"
          data-past={past !== undefined}
          style={{ '--speed': speed } as CSSProperties}
        >
          <ReplayControls player={player} />

          <Picture
            moment={past ?? frame}
            before={before}
            shown={row?.kind === 'entry' ? row.entry : undefined}
          />
          <ReplayCaption player={player} />
        </section>
        <div className="notes">
          <PictureNotes picture={(past ?? frame).picture} />
        </div>
        <section className="card" aria-labelledby="messages">
          <h2 id="messages">Messages</h2>
          <SequenceDiagram player={player} />
        </section>
        {Object.keys(frame.controls).length > 0 && (
          <section className="card" aria-labelledby="free-play">
            <h2 id="free-play">Free play</h2>
            <FreePlay frame={frame} experiment={experiment} />
          </section>
        )}
        <section className="card" aria-label="Requests">
          <details>
            <summary>The requests, as curl commands</summary>
            <Exchanges exchanges={frame.exchanges} />
          </details>
        </section>
      </div>
    </div>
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
