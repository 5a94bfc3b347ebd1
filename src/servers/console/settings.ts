import type { Variables } from '../../application/service/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { FrontPageSettings } from '../../operations/control/index.ts';

export interface SupervisorControlAddress {
  readonly port: number;
  readonly key: string;
}

export interface ConsoleSettings {
  /** The access token that every request needs. Never log it. */
  readonly token: string;
  /** The control server of `holdfast up`; undefined in a deployment, where the console is read-only. */
  readonly control: SupervisorControlAddress | undefined;
  /** The folder of the drill reports, or undefined if there is none. */
  readonly reports: string | undefined;
  /** Undefined if no system has a showcase. */
  readonly frontPage: FrontPageSettings | undefined;
}

/** Reads the settings that `holdfast up` passes. Throws `invalid_argument` with a list of all problems. */
export function consoleSettings(variables: Variables): ConsoleSettings {
  const { CONSOLE_TOKEN: token = '', CONSOLE_CONTROL: control = '', CONSOLE_CONTROL_KEY: key } = variables;
  const problems: string[] = [];
  if (!/^[\w-]{16,256}$/.test(token))
    problems.push('CONSOLE_TOKEN must be 16 to 256 letters, digits, dashes and underscores.');
  const port = Number(/^http:\/\/127\.0\.0\.1:(\d+)$/.exec(control)?.[1]);
  const hasRegistry = !['', 'none'].includes(variables.HOLDFAST_REGISTRY?.trim() ?? '');
  const isDeployed = control === '' && (hasRegistry || Boolean(variables.HOLDFAST_SERVE?.trim()));
  if (!isDeployed && !(port > 0 && port < 65_536))
    problems.push(
      'CONSOLE_CONTROL must say where the control server of holdfast up is: it starts the console. ' +
        'Without it, set HOLDFAST_REGISTRY or HOLDFAST_SERVE.',
    );
  if (problems.length > 0) throw new HoldfastError('invalid_argument', problems.join(' '));
  return {
    token,
    control: isDeployed ? undefined : { port, key: key ?? '' },
    reports: variables.CONSOLE_REPORTS || undefined,
    frontPage: variables.CONSOLE_FRONT_PAGE ? JSON.parse(variables.CONSOLE_FRONT_PAGE) : undefined,
  };
}
