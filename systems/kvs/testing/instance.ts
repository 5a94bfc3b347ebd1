import { ServiceProcess } from 'holdfast/service/testing';

export type InstanceEnvironment = Readonly<Record<string, string>>;

/** An instance of kvs as a process. */
export class KvsInstanceProcess extends ServiceProcess {
  constructor(port: number, environment: InstanceEnvironment) {
    super('systems/kvs/replica/main.ts', { port, env: { DATA_DIR: ':memory:', ...environment } });
  }
}
