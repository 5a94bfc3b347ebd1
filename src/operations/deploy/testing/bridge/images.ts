import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';

/** A stand-in for an image: this machine's `/usr`, with the settings of the real image. */
export interface FakeDockerImage {
  /** The image's only user besides root. This user owns the folders in `owned`. */
  readonly account: { readonly name: string; readonly uid: number };
  readonly user: string;
  readonly env: readonly string[];
  readonly workingDir: string;
  /** The path of its `VOLUME`. */
  readonly volume: string;
  /** Folders that exist in the image. An empty volume that is mounted on one takes its owner. */
  readonly owned: readonly string[];
  readonly mounts: readonly BindMount[];
}

export interface BindMount {
  readonly source: string;
  readonly target: string;
  readonly isWritable?: boolean;
}

const systemPath = '/usr/sbin:/usr/bin:/sbin:/bin';

export function findFakeDockerImage(name: string, project: string): FakeDockerImage | undefined {
  if (name.startsWith('postgres:')) return engineImage('postgres', '/var/lib/postgresql/data');
  if (name.startsWith('redis:')) return engineImage('redis-server', '/data');
  return name.startsWith('localhost/') ? projectImage(project) : undefined;
}

function engineImage(program: string, volume: string): FakeDockerImage {
  const folders = [
    ...String(process.env.PATH).split(delimiter),
    ...fs.globSync('/usr/lib/postgresql/*/bin'),
  ];
  const bin = folders.find((folder) => fs.existsSync(join(folder, program)));
  if (bin === undefined) throw new Error(`${program} is not in PATH.`);
  const prefix = dirname(fs.realpathSync(bin));
  return {
    ...{
      account: { name: program.replace('-server', ''), uid: 999 },
      user: '0',
      workingDir: '/',
      volume,
      owned: [volume],
    },
    env: [`PATH=${bin}:${systemPath}`, 'LANG=C.UTF-8'],
    mounts: prefix.startsWith('/usr') ? [] : [{ source: prefix, target: prefix }],
  };
}

/**
 * Imitates the image of the repository's Dockerfile. Instead of running the Dockerfile's cache warm-up, the
 * containers share one compile cache.
 */
function projectImage(project: string): FakeDockerImage {
  const dockerfile = fs.readFileSync(join(project, 'Dockerfile'), 'utf8').replaceAll('\\\n', '');
  const words = (pattern: RegExp) =>
    [...dockerfile.matchAll(pattern)].flatMap(([, all = '']) => all.split(/ +/));
  const modules = fs.realpathSync(join(project, 'node_modules'));
  const compiled = join(tmpdir(), 'holdfast-bridge-compiled');
  const bin = join(project, 'bin');
  if (!fs.existsSync(bin)) {
    for (const folder of [bin, compiled, join(project, 'compiled')])
      fs.mkdirSync(folder, { recursive: true });
    fs.chownSync(compiled, 1000, 1000);
    fs.symlinkSync('/app/src/cli/bin.mjs', join(bin, 'holdfast'));
    fs.symlinkSync(process.execPath, join(bin, 'node'));
  }
  return {
    ...{ account: { name: 'node', uid: 1000 }, user: '1000', workingDir: '/app', volume: '/data' },
    owned: words(/chown 1000:1000 ([^&\n]*[^&\s])/g),
    env: words(/^ENV (.*)/gm).map((each) => each.replace('$PATH', `/app/bin:${systemPath}`)),
    mounts: [
      { source: project, target: '/app' },
      { source: modules, target: modules },
      { source: process.execPath, target: process.execPath },
      { source: compiled, target: '/app/compiled', isWritable: true },
    ],
  };
}
