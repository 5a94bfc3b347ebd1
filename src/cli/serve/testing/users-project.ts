import { expect, onTestFinished } from 'vitest';
import { TestProcess } from '../../../foundation/host/testing/index.ts';
import { freePort } from '../../../foundation/ports/index.ts';
import { TestFolder } from '../../testing/harness.ts';

type Variables = Readonly<Record<string, string>>;

export type WayOfRunning = 'up' | 'serve' | 'run' | 'embedded';

export const serviceNames = ['staff', 'forum'] as const;

const service = `export default {
  name: 'users',
  database: { migrations: ['CREATE TABLE IF NOT EXISTS users (name TEXT)'] },
  http(app, { database }) {
    app.post('/users/:name', async ({ params }) => {
      await database.insertInto('users').values({ name: params.name }).execute();
      return {};
    });
    const all = database.selectFrom('users').selectAll();
    app.get('/users', async () => (await all.execute()).map(({ name }) => name));
  },
};`;

const host = `
  import { createServer } from 'node:http';
  import { serve } from '${import.meta.resolve('holdfast/serve')}';
  createServer((await serve('holdfast.config.ts')).listener).listen(process.env.PORT, '127.0.0.1');`;

export interface RunningUsers {
  /** False if a service has refused to start. */
  readonly isReady: boolean;
  output(): string;
  add(service: string, name: string): Promise<void>;
  list(service: string): Promise<string[]>;
  stop(signal?: NodeJS.Signals): Promise<unknown>;
}

/** A project of two services that each create a table `users`. It is removed when the test ends. */
export class UsersProject extends TestFolder {
  constructor() {
    super();
    this.write('package.json', '{"type":"module"}');
    this.write('users.js', service);
    this.write('host.js', host);
    this.#configure([0, 0], true);
    onTestFinished(() => this.close());
  }

  async command(line: string, env: Variables = {}): Promise<{ code: number | null; text: string }> {
    const cli = this.start(line.split(' '), env);
    const { code } = await cli.exit;
    return { code, text: cli.out + cli.err };
  }

  /** Adds a user under `serve`, stops it, and returns all users. */
  async serveAndAdd(env: Variables, name: string): Promise<unknown> {
    const running = await this.launch('serve', env);
    expect(running.isReady, running.output()).toBe(true);
    await running.add('staff', name);
    const users = await running.list('staff');
    await running.stop();
    return users;
  }

  /** Resolves when both services respond, or one has logged an error. */
  async launch(way: WayOfRunning, env: Variables = {}): Promise<RunningUsers> {
    const ports = [await freePort(), await freePort()];
    const hasGateway = way === 'serve' || way === 'embedded';
    this.#configure(ports, hasGateway);
    const urlOf = (name: string): string =>
      `http://127.0.0.1:${hasGateway ? `${ports[0]}/${name}` : ports[name === 'staff' ? 0 : 1]}/users`;

    const started = this.#start(
      way,
      hasGateway ? { ...env, HOST: '127.0.0.1', PORT: String(ports[0]) } : env,
    );
    const output = (): string => started.map(({ out, err }) => out + err).join('');
    const hasFailed = (): boolean =>
      output().includes('ERROR') || started.some(({ child }) => child.exitCode !== null);
    const responds = (name: string): Promise<boolean> =>
      fetch(urlOf(name)).then(
        ({ ok }) => ok,
        () => false,
      );
    const isUp = async (): Promise<boolean> =>
      (way !== 'up' || /All \d+ are ready after/.test(output())) &&
      (await responds('staff')) &&
      responds('forum');
    await expect.poll(() => hasFailed() || isUp()).toBe(true);

    return {
      isReady: !hasFailed(),
      output,
      add: async (name, user) =>
        expect((await fetch(`${urlOf(name)}/${user}`, { method: 'POST' })).status).toBe(200),
      list: async (name) => (await (await fetch(urlOf(name))).json()) as string[],
      stop(signal = 'SIGTERM') {
        for (const { child } of started) child.kill(signal);
        return Promise.all(started.map(({ exit }) => exit));
      },
    };
  }

  #start(way: WayOfRunning, env: Variables): TestProcess[] {
    if (way === 'run')
      return serviceNames.map((name) => this.start(['run', name], { ...env, HOLDFAST_REGISTRY: 'none' }));
    if (way !== 'embedded') return [this.start([way], env)];

    const embedding = new TestProcess(['host.js'], { cwd: this.path, env });
    onTestFinished(() => void embedding.child.kill());
    return [embedding];
  }

  #configure(ports: readonly number[], hasGateway: boolean): void {
    const services = Object.fromEntries(
      serviceNames.map((name, index) => [name, { module: './users.js', port: ports[index] }]),
    );
    const servers = hasGateway ? {} : { registry: false, gateway: false, collector: false, console: false };
    this.write('holdfast.config.ts', `export default ${JSON.stringify({ services, ...servers })};`);
  }
}
