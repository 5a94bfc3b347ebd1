import { z } from 'zod';

/** Every stack validates this as input and as output, at both services. */
export const EchoMessage = z.object({ echo: z.string().max(64) });
export type EchoMessage = z.infer<typeof EchoMessage>;

export const benchProcessRoles = ['back', 'back', 'front', 'gateway'] as const;

/**
 * A process is started with its role, its index, and the ports of all: those of `benchProcessRoles` in order,
 * one more for the gateway's peers, the caller's, and the registry's.
 */
export function readProcessRoleAndPorts(): { role: string; index: number; port: number; ports: number[] } {
  const [role = '', ...numbers] = process.argv.slice(2);
  const [index = 0, ...ports] = numbers.map(Number);
  return { role, index, port: ports[index] ?? 0, ports };
}
