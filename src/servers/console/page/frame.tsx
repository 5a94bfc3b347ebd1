import { type ReactNode, useEffect } from 'react';
import { drillProgressOf } from './drills/progress.ts';
import { limits } from './limits.ts';
import { lastActionNotice } from './live/act.ts';
import { useObservable } from './live/cell.ts';
import { useDisplayedInstances, useDisplayedSnapshot } from './live/past.ts';
import { type ConsoleConnectionStatus, consoleConnectionStatus, drillEvents } from './live/stream.ts';
import { useConsoleFetch } from './live/use-response.ts';
import { instanceHealthOf } from './parts/health.tsx';
import { Link } from './parts/link.tsx';
import { usePath } from './place.ts';
import { TrafficTimeline } from './timeline.tsx';

interface FrameProps {
  readonly screens: readonly { readonly path: string; readonly name: string }[];
  readonly children: ReactNode;
}

/** The layout around every screen: navigation, overall health and the timeline. */
export function PageLayout({ screens, children }: FrameProps) {
  const path = usePath();
  const trouble = troubles[useObservable(consoleConnectionStatus)];
  return (
    <div className="frame">
      <a className="skip" href="#main">
        Skip to content
      </a>
      <header className="bar">
        <Link to="/" className="brand" aria-label="Holdfast, overview">
          <svg viewBox="0 0 32 32" aria-hidden="true">
            <path d="M16 3v26M16 15c0 7-4 8-9 13M16 15c0 7 4 8 9 13M16 11c-5 2-9 3-12 8M16 11c5 2 9 3 12 8" />
          </svg>
          Holdfast
        </Link>
        <nav aria-label="Screens">
          {screens.map(({ path: to, name }) => (
            <Link key={to} to={to} aria-current={isPathWithin(path, to) ? 'page' : undefined}>
              {name}
              {to === '/drills' && <RunningDrill />}
            </Link>
          ))}
          <FrontPageLink />
        </nav>
        <HealthSummary />
      </header>
      <TrafficTimeline>
        <Outcome />
      </TrafficTimeline>
      {trouble !== undefined && (
        <p className="trouble" role="alert">
          {trouble}
        </p>
      )}
      <main id="main" data-old={trouble !== undefined || undefined}>
        {children}
      </main>
    </div>
  );
}

function FrontPageLink(): ReactNode {
  const { data } = useConsoleFetch<{ readonly path: string | null }>('/api/front-page');
  return data?.path && <a href={data.path}>Front page</a>;
}

/** Marks a running drill without shifting the menu. */
function RunningDrill() {
  const progress = drillProgressOf(useObservable(drillEvents));
  if (progress === undefined || progress.isOver) return null;
  const words = `${progress.drill} of ${progress.system} is running`;
  return (
    <>
      {' '}
      <span className="runs" role="img" aria-label={words} title={words} />
    </>
  );
}

/** Whether `path` equals `to` or is nested under it, as `/requests/7a` is under `/requests`. */
export const isPathWithin = (path: string, to: string): boolean =>
  to === '/' ? path === '/' : path === to || path.startsWith(`${to}/`);

/** Summarizes the health of all instances. */
function HealthSummary() {
  const shown = useDisplayedSnapshot();
  const rows = useDisplayedInstances();
  if (shown === undefined || rows.length === 0) return <p className="standing" />;
  const troubled = rows.filter((row) => instanceHealthOf(row, shown.atMs) !== 'ready');
  const [first] = troubled;
  if (first === undefined) return <p className="standing">All {rows.length} are ready</p>;
  const others = troubled.length - 1;
  // A manual ejection is intended, so it is shown without an alarm.
  const isWanted = troubled.every(({ state }) => state === 'ejected');
  return (
    <p className="standing" data-troubled={!isWanted || undefined}>
      <Link to="/instances?only=troubled">
        {first.instance}
        {others > 0 ? ` and ${others} more` : ''} {troubled.length === 1 ? 'is' : 'are'}{' '}
        {isWanted ? 'ejected' : 'not ready'}
      </Link>
    </p>
  );
}

const troubles: Partial<Record<ConsoleConnectionStatus, string>> = {
  lost: 'The console is not responding. The data is stale until it reconnects.',
  alone: 'holdfast up has stopped or is not responding (in a deployment: the registry). The data is stale.',
  full: 'Too many pages of this console are open. Close one, and this page reconnects.',
  refused: 'The token is no longer valid: open the address that the command holdfast console prints.',
};

/** Shows the outcome of an action beside the timeline, where its event appears at the same time. */
function Outcome() {
  const message = useObservable(lastActionNotice);
  useEffect(() => {
    if (message === undefined || message.isBad) return;
    const timer = setTimeout(() => lastActionNotice.set(undefined), limits.noticeMs);
    return () => clearTimeout(timer);
  }, [message]);
  return (
    <div className="outcome" role="status">
      {message !== undefined && (
        <p data-bad={message.isBad || undefined}>
          {message.text}
          <button type="button" className="quiet" onClick={() => lastActionNotice.set(undefined)}>
            Close
          </button>
        </p>
      )}
    </div>
  );
}
