import { Fragment, type ReactNode, useState } from 'react';
import type { DemoMail, DemoView } from '../../../../operations/topology/index.ts';
import type { SystemOverview } from '../../showcase/wire.ts';
import { limits } from '../limits.ts';
import { fetchConsoleApi } from '../live/request.ts';
import { type FetchState, usePolledConsoleFetch } from '../live/use-response.ts';
import { Problem } from './problem.tsx';

const useDemo = (name: string): FetchState<{ readonly view?: DemoView }> =>
  usePolledConsoleFetch(`/api/showcases/${name}/demo`, true, limits.frontPagePollMs);

/** The entrances of a demo and the way to its inbox, on the system's card. */
export function DemoSummary({ name }: { readonly name: string }): ReactNode {
  const view = useDemo(name).data?.view;
  if (view === undefined) return null;

  return (
    <Entrances name={name} view={view}>
      <a href={`/start/${name}/demo`}>Inbox ({view.inbox.length})</a>
    </Entrances>
  );
}

interface DemoPageProps {
  readonly system: SystemOverview;
  readonly gatewayUrl: string | null;
}

export function DemoPage({ system: { name, page }, gatewayUrl }: DemoPageProps): ReactNode {
  const { data, trouble } = useDemo(name);
  const view = data?.view;

  return (
    <div className="column">
      <div className="intro">
        <h1>The demo's inbox</h1>
        {data && <p>{view?.description ?? `This ${name} is not a demo, so it has no inbox here.`}</p>}
      </div>
      <Problem text={trouble} />
      {view && (
        <Entrances name={name} view={view}>
          <a href={gatewayUrl + page.path}>{page.label}</a>
        </Entrances>
      )}
      {view?.inbox.length === 0 && <p className="card">No mail yet. A new one appears here by itself.</p>}
      {view?.inbox.map((mail) => (
        <Mail key={mail.id} mail={mail} linkPrefix={`${gatewayUrl}/`} />
      ))}
    </div>
  );
}

interface EntrancesProps {
  readonly name: string;
  readonly view: DemoView;
  readonly children: ReactNode;
}

function Entrances({ name, view, children }: EntrancesProps): ReactNode {
  const [problem, setProblem] = useState<string>();
  const enter = (entrance: string): Promise<void> =>
    fetchConsoleApi<{ url: string }>(`/api/showcases/${name}/demo/${entrance}`, {}).then(
      ({ url }) => location.assign(url),
      (error: Error) => setProblem(error.message),
    );

  return (
    <div className="buttons">
      {Object.entries(view.entrances).map(([entrance, label]) => (
        <button key={entrance} type="button" onClick={() => enter(entrance)}>
          {label}
        </button>
      ))}
      {children}
      <Problem text={problem} />
    </div>
  );
}

/** A mail can quote what a stranger typed, so only addresses of the gateway become links. */
function Mail({ mail, linkPrefix }: { readonly mail: DemoMail; readonly linkPrefix: string }): ReactNode {
  const words = [...mail.text.matchAll(/\S+|\s+/g)];
  return (
    <article className="card mail">
      <h2>{mail.subject}</h2>
      <small>
        To {mail.to}, {new Date(mail.sentAtMs).toLocaleString()}
      </small>
      <p>
        {words.map(({ 0: word, index }) => (
          <Fragment key={index}>{word.startsWith(linkPrefix) ? <a href={word}>{word}</a> : word}</Fragment>
        ))}
      </p>
    </article>
  );
}
