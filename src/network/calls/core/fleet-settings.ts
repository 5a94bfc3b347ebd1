import { limits } from '../limits.ts';
import type { UpstreamPolicy } from '../policy.ts';
import type { InstanceSelectorSettings } from './fleet.ts';

export function instanceSelectorSettings(policy: UpstreamPolicy): InstanceSelectorSettings {
  const { balance, inFlightMax, eject, ejectAfterFailures } = policy;
  return {
    balance: balance ?? 'p2c',
    inFlightMax: inFlightMax ?? limits.inFlightMax,
    ejects: eject ?? true,
    ejectAfterFailures,
  };
}
