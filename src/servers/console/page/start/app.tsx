import { lazy, type ReactNode, Suspense } from 'react';
import type { FrontPageOverview } from '../../showcase/wire.ts';
import { limits } from '../limits.ts';
import { usePolledConsoleFetch } from '../live/use-response.ts';
import { usePath } from '../place.ts';
import { PackageManagerContext } from './commands.tsx';
import { DemoPage } from './demo.tsx';
import { ExperimentPage } from './experiment.tsx';
import { Introduction } from './introduction.tsx';
import { experimentsOf } from './listing.ts';
import { Problem } from './problem.tsx';

const ManualPage = lazy(async () => ({ default: (await import('./manual.tsx')).ManualPage }));

// A system's page cannot know the console's address. It links to `/#shop/demo` at the gateway, whose
// redirect keeps the fragment.
if (location.pathname === '/start' && location.hash.endsWith('/demo')) {
  location.replace(`/start/${location.hash.slice(1)}`);
}

export function FrontPageApp(): ReactNode {
  const path = usePath();
  const { data: overview, trouble } = usePolledConsoleFetch<FrontPageOverview>(
    '/api/showcases',
    true,
    limits.frontPagePollMs,
  );
  const experiments = overview?.access === 'live' ? overview.systems.filter(({ problem }) => !problem) : [];

  return (
    <>
      <header className="top">
        <a href="/start" className="logo">
          <img src="/icon.svg" alt="" width={26} height={26} />
          Holdfast
        </a>
        <nav aria-label="Pages">
          {experiments.map(({ name }) => (
            <a key={name} href={`/start/${name}`} aria-current={path.split('/')[2] === name && 'page'}>
              {name}
            </a>
          ))}
          <a href="/">Console</a>
        </nav>
      </header>
      <main>
        <Problem text={trouble} />
        {overview && (
          <PackageManagerContext value={overview.packageManager}>
            <Screen path={path} overview={overview} />
          </PackageManagerContext>
        )}
      </main>
    </>
  );
}

function Screen({
  path,
  overview,
}: {
  readonly path: string;
  readonly overview: FrontPageOverview;
}): ReactNode {
  const [name, ...rest] = path.split('/').slice(2);
  if (path.endsWith('.md') || path.startsWith('/start/manual/project/')) {
    return (
      <Suspense>
        <ManualPage file={rest.join('/')} />
      </Suspense>
    );
  }

  const system = overview.systems.find((each) => each.name === name);
  if (system === undefined || overview.access !== 'live') return <Introduction overview={overview} />;
  if (rest[0] === 'demo') return <DemoPage system={system} gatewayUrl={overview.gatewayUrl} />;

  const listings = overview.systems.flatMap(experimentsOf);
  const index = listings.findIndex((each) => each.path === path.replace(/\/$/, ''));
  const listing = listings[index];
  if (listing === undefined) return <Introduction overview={overview} />;
  return <ExperimentPage listing={listing} next={listings[index + 1]} />;
}
