import { Apis, servicesWithContracts } from './apis/apis.tsx';
import { Config } from './config/config.tsx';
import { Drills } from './drills/drills.tsx';
import { Frame, isWithin } from './frame.tsx';
import { Instances } from './instances/instances.tsx';
import { hasJobs, Jobs } from './jobs/jobs.tsx';
import { useCell } from './live/cell.ts';
import { now } from './live/now.ts';
import { Logs } from './logs/logs.tsx';
import { Overview } from './overview/overview.tsx';
import { ErrorBoundary } from './parts/error-boundary.tsx';
import { EmptyState } from './parts/heading.tsx';
import { place } from './place.ts';
import { Requests } from './requests/requests.tsx';
import { groupsOf, protocols } from './state/replicas.ts';
import { State } from './state/state.tsx';
import { Topology } from './topology/topology.tsx';
import { hasTransactions, Transactions } from './transactions/transactions.tsx';

const screens = [
  { path: '/', name: 'Overview', Screen: Overview },
  { path: '/topology', name: 'Topology', Screen: Topology },
  { path: '/drills', name: 'Drills', Screen: Drills },
  { path: '/instances', name: 'Instances', Screen: Instances },
  { path: '/requests', name: 'Requests', Screen: Requests },
  { path: '/logs', name: 'Logs', Screen: Logs },
  { path: '/state', name: 'State', Screen: State },
  { path: '/apis', name: 'APIs', Screen: Apis },
  { path: '/jobs', name: 'Jobs', Screen: Jobs },
  { path: '/transactions', name: 'Transactions', Screen: Transactions },
  { path: '/config', name: 'Config', Screen: Config },
] as const;

export function App() {
  const path = useCell(place).split('?', 1)[0] ?? '/';
  // Many topologies have no replicated state, and then that screen is hidden.
  const instances = Object.values(useCell(now)?.tables.instances ?? {});
  const hasState = protocols.some((protocol) => groupsOf(instances, protocol).length > 0);
  const hidden = [
    !hasState && '/state',
    servicesWithContracts(instances).length === 0 && '/apis',
    !hasJobs(instances) && '/jobs',
    !hasTransactions(instances) && '/transactions',
  ];
  const Screen = screens.find((screen) => isWithin(path, screen.path))?.Screen;
  return (
    <Frame screens={screens.filter(({ path: to }) => !hidden.includes(to))}>
      {Screen === undefined ? (
        <EmptyState title={`Page not found: ${path}`} />
      ) : (
        <ErrorBoundary key={path}>
          <Screen />
        </ErrorBoundary>
      )}
    </Frame>
  );
}
