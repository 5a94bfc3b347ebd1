import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { DatabaseReport } from '../../application/service/index.ts';
import { type ProcessSpec, programVariables } from '../../operations/topology/index.ts';
import { claimData, dataDirOf } from '../../storage/data-folder/index.ts';
import { saveTableTypes, tableTypesFileOf } from '../db-types.ts';
import { type CliCommandHandler, type CommandInvocation, exitCodes, UsageError } from '../invocation.ts';
import { limits } from '../limits.ts';
import { type LoadedProject, requireProject } from '../project.ts';
import { processSpecsByService } from '../service-specs.ts';
import { formatPlainTable } from '../terminal/table.ts';
import { nodeArguments } from '../up/driver/launch.ts';
import { loopback } from '../up/options.ts';
import { databaseVariablesOf } from './db-settings.ts';
import { checkServiceNames } from './services.ts';

type Found = DatabaseReport & { readonly kind: 'found'; readonly service: string };

/**
 * `holdfast db <what> [service...]`, which works whether or not the topology is running.
 */
export const runDbCommand: CliCommandHandler = async (invocation) => {
  const { args, options, environment } = invocation;
  const [command = '', ...names] = args;
  const help = 'See: npx holdfast db --help';
  if (!['status', 'migrate', 'types', 'reset', 'accept'].includes(command))
    throw new UsageError(
      `"${command}" is not a database command: use status, migrate, types, reset or accept. ${help}`,
    );
  const misplaced =
    command === 'types'
      ? options.json && '--json'
      : (options.check && '--check') || (options.postgres && '--postgres');
  if (misplaced) throw new UsageError(`${misplaced} does not apply to db ${command}. ${help}`);
  if (options.postgres !== undefined && !/^postgres(ql)?:\/\//.test(String(options.postgres)))
    throw new UsageError('--postgres must be like postgres://user:password@host:5432/name.');
  const project = await requireProject(invocation);
  const services = await processSpecsByService(
    withPlaceholderPorts(project.topology.processes),
    project.dataFolder,
  );
  if (command === 'accept') {
    const { acceptDatabases } = await import('./db-accept.ts');
    return acceptDatabases(services, project, invocation);
  }

  checkServiceNames(names, [...services.keys()]);
  const chosen = [...services.values()].filter(
    ({ service }) => names.length === 0 || names.includes(service),
  );
  if (command === 'reset') {
    const { resetDatabases } = await import('./db-reset.ts');
    return resetDatabases(chosen, [...services.values()], project, invocation);
  }

  const variables = { ...environment, HOLDFAST_TYPES_POSTGRES: String(options.postgres ?? '') };
  const query: Query = (spec) => runServiceDatabaseCommand(spec, command, project, variables);
  if (command === 'types') return writeTypes(chosen, query, dirname(project.configFile), invocation);

  const dataDir = dataDirOf(environment, dirname(project.configFile));
  const hasNothingToRead = command === 'status' && !existsSync(dataDir ?? project.dataFolder);
  const release = hasNothingToRead ? undefined : claimData(project.dataFolder, { command: 'db', dataDir });
  return showDatabases(chosen, query, invocation).finally(release);
};

/**
 * Fills in placeholder ports. Nothing listens on them, but a service may check that its addresses are valid.
 */
export const withPlaceholderPorts = (specs: readonly ProcessSpec[]): ProcessSpec[] =>
  specs.map((spec, index) => ({ ...spec, port: spec.port || index + 1 }));

type Query = (spec: ProcessSpec) => Promise<DatabaseReport>;

async function writeTypes(
  specs: readonly ProcessSpec[],
  query: Query,
  configFolder: string,
  invocation: CommandInvocation,
): Promise<number> {
  const { args, out, err } = invocation;
  const outcomes: boolean[] = [];
  for (const spec of specs) {
    const file = tableTypesFileOf(spec, configFolder);
    const report = file === undefined ? undefined : await query(spec);
    if (file !== undefined && report?.kind === 'types') {
      err.lines(report.warnings.map((warning) => `${spec.service}: ${warning}`));
      outcomes.push(saveTableTypes(file, report.source, invocation));
    } else if (report?.kind === 'failed' || args.length > 1) {
      const why = report?.kind === 'failed' ? report.error : 'It has no migrations in this project.';
      err.line(`${spec.service}: ${why}`);
      outcomes.push(false);
    }
  }
  if (outcomes.length === 0) out.line('No service has migrations in this project.');
  return outcomes.includes(false) ? exitCodes.failed : exitCodes.fine;
}

async function showDatabases(
  specs: readonly ProcessSpec[],
  query: Query,
  invocation: CommandInvocation,
): Promise<number> {
  const { args, options, out, err } = invocation;
  const [command, ...names] = args;
  const found: Found[] = [];
  let hasFailed = false;
  for (const spec of specs) {
    const { service } = spec;
    const report = await query(spec);
    if (report.kind === 'found') found.push({ service, ...report });
    else if (report.kind === 'failed' || names.length > 0) {
      err.line(
        report.kind === 'failed' ? `${service}: ${report.error}` : `${service} declares no database.`,
      );
      hasFailed = true;
    }
  }
  for (const { service, warnings = [] } of found) err.lines(warnings.map((text) => `${service}: ${text}`));
  if (options.json === true) out.json(found.map(({ kind, warnings, ...rest }) => rest));
  else if (found.length === 0 && !hasFailed) out.line('No service declares a database.');
  else if (command === 'migrate') out.lines(found.map(migratedText));
  else if (found.length > 0) out.lines(statusLines(found, invocation));
  return hasFailed ? exitCodes.failed : exitCodes.fine;
}

/** Starts the service's program, in which `runService` carries out the command instead of serving. */
export function runServiceDatabaseCommand(
  spec: ProcessSpec,
  command: string,
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
): Promise<DatabaseReport> {
  if (spec.program?.command !== undefined) return Promise.resolve({ kind: 'none' });
  // A program that does not use `runService` would start serving, so it gets a scratch folder to keep it from
  // disturbing a running instance.
  const scratch = mkdtempSync(join(tmpdir(), 'holdfast-db-'));
  const env = {
    ...environment,
    ...spec.env,
    ...programVariables(spec),
    ...{ PORT: '0', HOST: loopback, HOLDFAST_REGISTRY: 'none', HOLDFAST_DATA: scratch, DATA_DIR: scratch },
    HOLDFAST_INSTANCE: spec.instance,
    ...databaseVariablesOf(spec, project, environment),
    HOLDFAST_DATABASE_COMMAND: command,
  };
  const child = spawn(process.execPath, nodeArguments(spec), {
    cwd: dirname(project.configFile),
    env,
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    windowsHide: true,
  });
  let report: DatabaseReport | undefined;
  let stderr = '';
  const timer = setTimeout(() => {
    const seconds = limits.databaseStartMs / 1_000;
    const error = `It did not call runService within ${seconds} s. Name the services that do.`;
    report = { kind: 'failed', error };
    child.kill('SIGKILL');
  }, limits.databaseStartMs);
  child.stderr?.on('data', (data: Buffer) => {
    stderr = `${stderr}${data}`.slice(-limits.databaseErrorLengthMax);
  });
  child.on('message', (message: { readonly type?: unknown; readonly report: DatabaseReport } | null) => {
    if (message?.type !== 'database') return;
    clearTimeout(timer);
    if (message.report.kind !== 'started') report = message.report;
  });
  child.on('error', (error) => {
    stderr = error.message;
  });
  return new Promise((resolve) => {
    child.on('close', (code, signal) => {
      clearTimeout(timer);
      rmSync(scratch, { recursive: true, force: true });
      resolve(report ?? { kind: 'failed', error: stderr.trim() || `It exited with ${code ?? signal}.` });
    });
  });
}

function migratedText({ service, versionBefore, version }: Found): string {
  if (versionBefore === version) return `${service} is up to date, at version ${version}.`;
  return `${service} was migrated from version ${versionBefore} to ${version}.`;
}

function schemaText({ version, latest }: Found): string {
  if (version > latest) return `${version} (newer than this program's ${latest})`;
  return version === latest ? `${version} (up to date)` : `${version} (${latest - version} pending)`;
}

function statusLines(found: readonly Found[], { out }: CommandInvocation): string[] {
  const rows = found.flatMap((each) => {
    const start = [each.service, each.system, schemaText(each)];
    if (each.servers.length === 0) return [[...start, '-', 'not created']];
    return each.servers.map(({ name, role, lagBytes, error }) => {
      return [...start, name, role, error ?? (lagBytes === undefined ? '' : `${lagBytes} bytes behind`)];
    });
  });
  return formatPlainTable(out, 'SERVICE,ENGINE,VERSION,SERVER,ROLE,NOTE', rows);
}
