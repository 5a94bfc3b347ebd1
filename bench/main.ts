import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { ensureSharedBuild } from '../tools/build/ensure.ts';

/**
 * `npm run bench -- [name ...]`: runs the benchmarks against comparable libraries, and writes bench/results/.
 */
const benches: Readonly<Record<string, () => Promise<void>>> = {
  service: async () => (await import('./service/bench.ts')).benchServiceOverhead(),
  gateway: async () => (await import('./gateway/bench.ts')).benchGateway(),
  'gateway-service': async () => (await import('./gateway/with-service.ts')).benchGatewayWithService(),
  'gateway-tls': async () => (await import('./gateway/tls.ts')).benchGatewayTls(),
  'gateway-release': async () => (await import('./gateway/release.ts')).benchGatewayAgainstRelease(),
  calls: async () => (await import('./calls/bench.ts')).benchServiceCalls(),
  'calls-release': async () => (await import('./calls/release.ts')).benchCallsAgainstRelease(),
  compare: async () => (await import('./compare/bench.ts')).benchFrameworkComparison(),
  balance: async () => (await import('./balance/bench.ts')).benchLoadBalancers(),
  startup: async () => (await import('./startup/bench.ts')).benchStartup(),
  development: async () => (await import('./development/bench.ts')).benchDevelopment(),
  idle: async () => (await import('./startup/idle.ts')).benchIdleTopology(),
  journal: async () => (await import('./journal/bench.ts')).benchJournal(),
  checkers: async () => (await import('./checkers/bench.ts')).benchConsistencyCheckers(),
  kvs: async () => (await import('./kvs/bench.ts')).benchKvs(),
  'kvs-million': async () => (await import('./kvs/million.ts')).benchKvsMillionKeys(),
  log: async () => (await import('./log/bench.ts')).benchReplicatedLog(),
  'stores-release': async () => (await import('./log/release.ts')).benchStoresAgainstRelease(),
  toystore: async () => (await import('./toystore/bench.ts')).benchToystore(),
  'toystore-cache': async () => (await import('./toystore/cache.ts')).benchToystoreCache(),
  'toystore-release': async () => (await import('./toystore/release.ts')).benchToystoreAgainstRelease(),
  collector: async () => (await import('./collector/bench.ts')).benchCollector(),
  console: async () => (await import('./console/bench.ts')).benchConsole(),
  telemetry: async () => (await import('./telemetry/bench.ts')).benchTelemetry(),
  chat: async () => (await import('./chat/bench.ts')).benchChat(),
  database: async () => (await import('./database/bench.ts')).benchDatabase(),
  'db-copy': async () => (await import('./database/copy.ts')).benchDatabaseCopy(),
  backup: async () => (await import('./database/backup.ts')).benchBackup(),
  api: async () => (await import('./api/bench.ts')).benchTypedApiOverhead(),
  endpoints: async () => (await import('./endpoints/bench.ts')).benchEndpoints(),
  shop: async () => (await import('./shop/bench.ts')).benchShop(),
  jobs: async () => (await import('./jobs/bench.ts')).benchJobs(),
  schedules: async () => (await import('./schedules/bench.ts')).benchSchedules(),
  'background-reads': async () => (await import('./jobs/reads.ts')).benchBackgroundReads(),
  'background-release': async () => (await import('./jobs/release.ts')).benchBackgroundAgainstRelease(),
  events: async () => (await import('./events/bench.ts')).benchEvents(),
  transactions: async () => (await import('./transactions/bench.ts')).benchTransactions(),
  'fan-out': async () => (await import('./transactions/fan-out.ts')).benchWorkflowFanOut(),
  barbershop: async () => (await import('./barbershop/bench.ts')).benchBarbershop(),
  'barbershop-idle': async () => (await import('./barbershop/idle.ts')).benchIdleBarbershop(),
  exploration: async () => (await import('./exploration/bench.ts')).benchExploration(),
  scale: async () => (await import('./scale/bench.ts')).benchScale(),
};

const chosen = process.argv.slice(2);
const unknown = chosen.find((name) => !(name in benches));
if (unknown !== undefined) {
  console.error(`There is no bench "${unknown}". There are: ${Object.keys(benches).join(', ')}.`);
  process.exit(2);
}
installPeers();
ensureSharedBuild();
for (const name of chosen.length > 0 ? chosen : Object.keys(benches)) {
  console.log(`\n${name}`);
  await (benches[name] as () => Promise<void>)();
}

/** Installs the libraries to compare with, which are dependencies of the benchmarks only. */
function installPeers(): void {
  const folder = path.join(import.meta.dirname, 'peers');
  if (existsSync(path.join(folder, 'node_modules', '.package-lock.json'))) return;
  console.log('Installing what we are measured beside into bench/peers ...');
  const npm = process.platform === 'win32' ? 'npm.cmd' : 'npm';
  execFileSync(npm, ['ci', '--no-audit', '--no-fund', '--silent'], { cwd: folder, stdio: 'inherit' });
}
