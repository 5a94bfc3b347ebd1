import { servicesReportingMetric, silentServicesOf } from '../core/services.ts';
import { ApisScreen, apiMetricPrefixes } from './apis/apis.tsx';
import { ConfigScreen } from './config/config.tsx';
import { DrillsScreen } from './drills/drills.tsx';
import { isPathWithin, PageLayout } from './frame.tsx';
import { InstancesScreen } from './instances/instances.tsx';
import { JobsScreen } from './jobs/jobs.tsx';
import { useObservable } from './live/cell.ts';
import { liveSnapshot } from './live/past.ts';
import { LogsScreen } from './logs/logs.tsx';
import { OverviewScreen } from './overview/overview.tsx';
import { ErrorBoundary } from './parts/error-boundary.tsx';
import { EmptyState } from './parts/heading.tsx';
import { usePath } from './place.ts';
import { RequestTracesScreen } from './requests/requests.tsx';
import { ReplicatedStateScreen } from './state/state.tsx';
import { TopologyScreen } from './topology/topology.tsx';
import { TransactionsScreen } from './transactions/transactions.tsx';

/**
 * A screen with `metrics` appears in the menu only if some service reports a metric with one of those
 * prefixes. One that `namesSilent` also appears while a service is silent, because that may be the one.
 */
const screens = [
  { path: '/', name: 'Overview', Screen: OverviewScreen },
  { path: '/topology', name: 'Topology', Screen: TopologyScreen },
  { path: '/drills', name: 'Drills', Screen: DrillsScreen },
  { path: '/instances', name: 'Instances', Screen: InstancesScreen },
  { path: '/requests', name: 'Requests', Screen: RequestTracesScreen },
  { path: '/logs', name: 'Logs', Screen: LogsScreen },
  { path: '/state', name: 'State', Screen: ReplicatedStateScreen, metrics: ['store.', 'log.', 'db.'] },
  { path: '/apis', name: 'APIs', Screen: ApisScreen, metrics: apiMetricPrefixes },
  { path: '/jobs', name: 'Jobs', Screen: JobsScreen, metrics: ['jobs.'], namesSilent: true },
  {
    path: '/transactions',
    name: 'Transactions',
    Screen: TransactionsScreen,
    metrics: ['transactions.'],
    namesSilent: true,
  },
  { path: '/config', name: 'Config', Screen: ConfigScreen },
];

export function App() {
  const path = usePath();
  const instances = Object.values(useObservable(liveSnapshot)?.tables.instances ?? {});
  const isAnySilent = silentServicesOf(instances).length > 0;
  const offered = screens.filter(
    ({ metrics, namesSilent }) =>
      !metrics || (namesSilent && isAnySilent) || servicesReportingMetric(instances, ...metrics).length > 0,
  );
  const Screen = screens.find((screen) => isPathWithin(path, screen.path))?.Screen;
  return (
    <PageLayout screens={offered}>
      {Screen === undefined ? (
        <EmptyState title={`Page not found: ${path}`} />
      ) : (
        <ErrorBoundary key={path}>
          <Screen />
        </ErrorBoundary>
      )}
    </PageLayout>
  );
}
