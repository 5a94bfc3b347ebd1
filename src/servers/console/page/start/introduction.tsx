import type { ReactNode } from 'react';
import type { FrontPageOverview, SystemOverview } from '../../showcase/wire.ts';
import { Command } from './commands.tsx';
import { DemoSummary } from './demo.tsx';
import { experimentsOf } from './listing.ts';
import { Problem } from './problem.tsx';

export function Introduction({ overview }: { readonly overview: FrontPageOverview }): ReactNode {
  const { access, systems } = overview;
  const start = <Command text="npm start" />;
  return (
    <>
      <div className="intro">
        <h1>See it work. Break it. Watch it recover.</h1>
        <p>
          These systems are running now as real processes, and keep working when some of those fail. Each
          experiment takes about a minute, and heals what it broke when you leave it.
        </p>
      </div>
      {access === 'token-needed' && (
        <p className="notice">
          The experiments and the inbox need your token. Open the address that {start} printed after “See it
          all”. Or open the one that <Command text="npx holdfast console" /> prints, and come back here.
        </p>
      )}
      {access === 'deployed' && (
        <p className="notice">
          This is a deployment, so nothing can be broken from here. For the experiments, run {start} in the
          project, and open the address that it prints.
        </p>
      )}
      <div className="systems">
        {systems.map((system) => (
          <SystemCard key={system.name} system={system} overview={overview} />
        ))}
      </div>
    </>
  );
}

interface SystemCardProps {
  readonly system: SystemOverview;
  readonly overview: FrontPageOverview;
}

function SystemCard({ system, overview: { access, gatewayUrl } }: SystemCardProps): ReactNode {
  const { name, title, description, page, manual, problem } = system;
  const isLive = access === 'live';

  return (
    <section className="card system" aria-label={name}>
      <header>
        <code>{name}</code>
        <Readiness readiness={system.readiness} />
      </header>
      <h2>{title}</h2>
      <p>{description}</p>
      <Problem text={problem} />
      {isLive &&
        experimentsOf(system).map(({ path, question }) => (
          <a key={path} className="primary" href={path}>
            Experiment: {question}
          </a>
        ))}
      {isLive && system.hasDemo && <DemoSummary name={name} />}
      <footer>
        {gatewayUrl !== null && !problem && <a href={gatewayUrl + page.path}>{page.label}</a>}
        {Object.entries(manual).map(([label, file]) => (
          <a key={label} href={`/start/manual/${file}`}>
            {label}
          </a>
        ))}
      </footer>
    </section>
  );
}

function Readiness({ readiness }: Pick<SystemOverview, 'readiness'>): ReactNode {
  const readyCount = readiness.filter(Boolean).length;
  const isUp = readyCount === readiness.length;
  const otherwise = readyCount === 0 ? 'Down' : 'Partly up';

  return (
    <span className="state" data-ready={isUp}>
      {isUp ? 'Up' : otherwise}: {readyCount} of {readiness.length} processes
    </span>
  );
}
