import { join } from 'node:path';
import type { GatewayConfig, ProcessSpec } from '../../../operations/topology/index.ts';
import { replaceFile } from '../../replace-file.ts';
import type { ExtraLaunchOptions } from '../driver/launch.ts';

const fileVariable = 'HOLDFAST_GATEWAY_CONFIG';

/** Under `up --watch` the gateway reads its config from a file, and applies a change without a restart. */
export class GatewayRoutesFile {
  readonly #file: string;
  #text = '';
  #gateway: GatewayConfig | undefined;

  /** Whether the file is needed: there is a gateway, and the user has not given it a config file. */
  static isNeeded(specs: readonly ProcessSpec[], environment: NodeJS.ProcessEnv): boolean {
    return (
      !environment[fileVariable] && specs.some(({ role, env }) => role === 'gateway' && !env[fileVariable])
    );
  }

  constructor(dataFolder: string) {
    this.#file = join(dataFolder, 'watched-gateway.json');
  }

  /** What the file holds. */
  get gateway(): GatewayConfig | undefined {
    return this.#gateway;
  }

  extrasFor({ role }: ProcessSpec): ExtraLaunchOptions {
    return role === 'gateway' ? { variables: { [fileVariable]: this.#file } } : {};
  }

  /** Returns whether the config has changed. */
  write(gateway: GatewayConfig): boolean {
    const text = JSON.stringify(gateway, undefined, 2);
    if (text === this.#text) return false;
    replaceFile(this.#file, text, 0o600);
    this.#text = text;
    this.#gateway = gateway;
    return true;
  }
}
