import { z } from 'zod';

/** Every framework under test validates this schema as input and as output, at both services. */
export const EchoMessage = z.object({ echo: z.string().max(64) });
export type EchoMessage = z.infer<typeof EchoMessage>;

export const benchProcessRoles = ['back', 'back', 'front', 'gateway'] as const;

/**
 * Parses the process's arguments: its role, its index, and the ports of all processes. The ports are those of
 * `benchProcessRoles` in order, then the gateway's peer port, the caller's port and the registry's port.
 */
export function readProcessRoleAndPorts(): { role: string; index: number; port: number; ports: number[] } {
  const [role = '', ...numbers] = process.argv.slice(2);
  const [index = 0, ...ports] = numbers.map(Number);
  return { role, index, port: ports[index] ?? 0, ports };
}
