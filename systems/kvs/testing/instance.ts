import path from 'node:path';
import { ServiceProcess } from 'holdfast/service/testing';

export type InstanceEnvironment = Readonly<Record<string, string>>;

/** An instance of kvs as a process. `root` is the checkout that it runs from, by default this one. */
export class KvsInstanceProcess extends ServiceProcess {
  constructor(port: number, environment: InstanceEnvironment, root = '') {
    super(path.join(root, 'systems/kvs/replica/main.ts'), {
      port,
      env: { DATA_DIR: ':memory:', ...environment },
    });
  }
}
