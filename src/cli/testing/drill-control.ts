import type { Server } from 'node:http';
import { createSupervisorDrillClient, type SupervisorDrillClient } from '../up/driver/control-client.ts';
import { startControlServer } from '../up/driver/control-server.ts';
import { DrillCoordinator, type DrillCoordinatorOptions } from '../up/driver/drills.ts';
import { ProcessFleet } from '../up/driver/fleet.ts';
import { FaultInjector } from '../up/driver/injector.ts';

const key = 'key';

/** A control server for drills that supervises no processes. */
export interface DrillControlServerFixture {
  readonly key: string;
  readonly port: number;
  readonly client: SupervisorDrillClient;
  /** The lines that `up` would log. */
  readonly said: readonly string[];
  close(): void;
}

export async function startDrillControlFixture(
  options: Partial<DrillCoordinatorOptions> = {},
): Promise<DrillControlServerFixture> {
  const said: string[] = [];
  const fleet = new ProcessFleet([], {} as never);
  const say = (text: string): number => said.push(text);
  const drills = new DrillCoordinator({
    fleet,
    injector: new FaultInjector(key),
    refusal: undefined,
    say,
    ...options,
  });
  const nothing = async (): Promise<never> => Promise.reject(new Error('not asked for here'));
  const { server, port } = await startControlServer(key, {
    list: () => nothing() as never,
    act: nothing,
    down: nothing,
    drills,
    systems: () => nothing() as never,
    startDrill: nothing,
  });
  return { key, port, client: createSupervisorDrillClient(port, key), said, close: () => close(server) };
}

function close(server: Server): void {
  server.close();
  server.closeAllConnections();
}
