import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import {
  attachProcessToSocket,
  type DockerApiBody,
  dockerApiError,
  FakeDockerContainer,
} from './container.ts';
import { type BindMount, type FakeDockerImage, findFakeDockerImage } from './images.ts';
import { BridgeNetwork } from './network.ts';
import { exitCodeOf } from './sandbox.ts';

export interface DockerApiRequest {
  /** The part of the path in place of `*`. */
  readonly id: string;
  readonly query: Readonly<Record<string, string>>;
  readonly body: DockerApiBody;
  /** The connection, if the client has hijacked it. */
  readonly socket: Duplex;
}

type Routes = Record<string, (request: DockerApiRequest) => unknown>;

const [folder = ''] = process.argv.slice(2);
const network = new BridgeNetwork();
const containers = new Map<string, FakeDockerContainer>();
const [networks, volumes, execs] = [
  new Map<string, DockerApiBody>(),
  new Map<string, DockerApiBody>(),
  new Map<string, DockerApiBody>(),
];
const mountsOf = new WeakMap<FakeDockerContainer, DockerApiBody[]>();
const pathOf = (volume: string): string => join(folder, 'volumes', volume);

function found<Value>(value: Value | undefined, what: string): Value {
  if (value === undefined) throw dockerApiError(404, `No such ${what}`);
  return value;
}

const named = (id: string) => [...containers.values()].find((each) => each.id === id || each.name === id);
const container = (id: string): FakeDockerContainer => found(named(id), `container: ${id}`);
const image = (name: string): FakeDockerImage =>
  found(findFakeDockerImage(name, join(folder, 'holdfast')), `image: ${name}`);

function filtered(
  all: Iterable<DockerApiBody>,
  { filters = '{}' }: DockerApiRequest['query'],
): DockerApiBody[] {
  const { label = {}, name } = JSON.parse(filters);
  return [...all].filter(({ Labels, Name }) => {
    const labels = Object.entries(Labels ?? {}).flatMap(([key, value]) => [key, `${key}=${value}`]);
    return Object.keys(label).every((each) => labels.includes(each)) && (!name || Name in name);
  });
}

function create({ query: { name = '' }, body }: DockerApiRequest): object {
  if (named(name) !== undefined)
    throw dockerApiError(409, `The container name "/${name}" is already in use`);
  const from = image(body.Image);
  const binds = (body.HostConfig.Binds ?? []).map((bind: string) => {
    const [Source, Target, mode = ''] = bind.split(':');
    return { Source, Target, ReadOnly: mode.split(',').includes('ro') };
  });
  const all: DockerApiBody[] = [...binds, ...(body.HostConfig.Mounts ?? [])];
  if (!all.some(({ Target }) => Target === from.volume))
    all.push({ Source: randomUUID(), Target: from.volume });
  const mounts = all.map(({ Source, Target, ReadOnly, VolumeOptions }): BindMount => {
    const source = Source.startsWith('/') ? Source : pathOf(Source);
    if (source !== Source) {
      fs.mkdirSync(source, { recursive: true });
      if (from.owned.includes(Target) && fs.readdirSync(source).length === 0)
        fs.chownSync(source, from.account.uid, from.account.uid);
    }
    return { source: join(source, VolumeOptions?.Subpath ?? ''), target: Target, isWritable: !ReadOnly };
  });
  mounts.sort((one, other) => one.target.length - other.target.length);
  const made = new FakeDockerContainer(name, body, { folder, network, image: from, mounts });
  if (body.HostConfig.AutoRemove) made.on('exit', () => containers.delete(made.id));
  containers.set(made.id, made);
  mountsOf.set(
    made,
    all.map(({ Source, Target, ReadOnly }) => ({
      Type: 'volume',
      Name: Source,
      Destination: Target,
      RW: !ReadOnly,
    })),
  );
  return { Id: made.id };
}

/** The fields that a container's summary and its details have in common. */
function describe(each: FakeDockerContainer): object {
  const endpoints = Object.entries<DockerApiBody>(each.config.NetworkingConfig?.EndpointsConfig ?? {});
  const Networks = Object.fromEntries(
    endpoints.map(([name, given]) => [name, { ...given, NetworkID: name, IPAddress: each.address }]),
  );
  const { Image, HostConfig } = each.config;
  return { Id: each.id, Image, HostConfig, Mounts: mountsOf.get(each), NetworkSettings: { Networks } };
}

function summary(each: FakeDockerContainer): object {
  const { name, created, config, state, health, exitCode, address } = each;
  return {
    ...describe(each),
    ...{ Names: [`/${name}`], Created: Math.floor(created.getTime() / 1_000), Labels: config.Labels },
    ...{
      State: state,
      Status: state === 'exited' ? `Exited (${exitCode})` : `${health ?? state} ${address}`,
    },
  };
}

function details(each: FakeDockerContainer): object {
  const { name, config, state, health, exitCode, isRunning, restartCount } = each;
  const State = {
    ...{
      Status: state,
      Running: isRunning,
      Paused: state === 'paused',
      Restarting: state === 'restarting',
    },
    ...{ ExitCode: exitCode, Health: health && { Status: health } },
  };
  return { ...describe(each), Name: `/${name}`, Config: config, State, RestartCount: restartCount };
}

const seconds = (text: string | undefined) => (text === undefined ? undefined : Number(text));

/** The part of Docker Engine's API that Compose uses. */
export const dockerApiRoutes: Routes = {
  'HEAD /_ping': () => {},
  'GET /version': () => ({ Version: '28.0.0', ApiVersion: '1.48', Os: 'linux' }),
  'GET /info': () => ({ OSType: 'linux' }),
  'GET /images/*/json': ({ id }) => image(id) && { Id: id, Os: 'linux', Config: {} },

  'GET /networks': ({ query }) => filtered(networks.values(), query),
  'GET /networks/*': ({ id }) => found(networks.get(id), `network: ${id}`),
  'POST /networks/create': ({ body }) => networks.set(body.Name, { ...body, Id: body.Name }).get(body.Name),
  'DELETE /networks/*': ({ id }) => void networks.delete(id),

  'GET /volumes': ({ query }) => ({ Volumes: filtered(volumes.values(), query) }),
  'GET /volumes/*': ({ id }) => found(volumes.get(id), `volume: ${id}`),
  'POST /volumes/create': ({ body }) => volumes.set(body.Name, body).get(body.Name),
  'DELETE /volumes/*': ({ id }) => {
    if ([...containers.values()].some((each) => mountsOf.get(each)?.some(({ Name }) => Name === id)))
      throw dockerApiError(409, `remove ${id}: volume is in use`);
    if (volumes.delete(id)) fs.rmSync(pathOf(id), { recursive: true, force: true });
  },

  'GET /containers/json': ({ query }) =>
    filtered([...containers.values()].filter((each) => query.all || each.isRunning).map(summary), query),
  'POST /containers/create': create,
  'GET /containers/*/json': ({ id }) => details(container(id)),
  'POST /containers/*/start': ({ id }) => container(id).start(),
  'POST /containers/*/stop': ({ id, query }) => container(id).stop(seconds(query.t)),
  'POST /containers/*/kill': ({ id, query }) => container(id).kill(query.signal || 'SIGKILL'),
  'POST /containers/*/pause': ({ id }) => container(id).pause(),
  'POST /containers/*/unpause': ({ id }) => container(id).unpause(),
  'POST /containers/*/restart': async ({ id, query }) => {
    await container(id).stop(seconds(query.t));
    await container(id).start();
  },
  'POST /containers/*/rename': ({ id, query }) => void Object.assign(container(id), { name: query.name }),
  'POST /containers/*/attach': ({ id, socket }) => void Object.assign(container(id), { attached: socket }),
  'POST /containers/*/wait': async ({ id, query }) => {
    const each = container(id);
    if (each.isRunning || /next-exit|removed/.test(query.condition ?? '')) await once(each, 'exit');
    return { StatusCode: each.exitCode };
  },
  'GET /containers/*/logs': ({ id, query }) => Buffer.concat(container(id).log.slice(-Number(query.tail))),
  'DELETE /containers/*': async ({ id }) => {
    const each = container(id);
    await each.stop(0);
    containers.delete(each.id);
  },

  'POST /containers/*/exec': ({ id, body }) => {
    const { state } = container(id);
    if (state !== 'running') throw dockerApiError(409, `Container ${id} is ${state}`);
    const Id = randomUUID();
    execs.set(Id, { start: () => container(id).exec(body.Cmd, body.Env ?? []) });
    return { Id };
  },
  'POST /exec/*/start': async ({ id, socket }) => {
    const exec = found(execs.get(id), `exec instance: ${id}`);
    const child = exec.start();
    attachProcessToSocket(child, socket);
    exec.ExitCode = await exitCodeOf(child);
    socket.end();
  },
  'GET /exec/*/json': ({ id }) => ({ ExitCode: execs.get(id)?.ExitCode }),
};
