import { limits } from '../limits.ts';
import type { UpstreamPolicy } from '../policy.ts';
import type { FleetSettings } from './fleet.ts';

export function fleetSettings({ balance, inFlightMax, eject }: UpstreamPolicy): FleetSettings {
  return {
    balance: balance ?? 'p2c',
    inFlightMax: inFlightMax ?? limits.inFlightMax,
    ejects: eject ?? true,
  };
}
