import { expect, it } from 'vitest';
import { assignPorts } from './ports.ts';

const wanted = (port) => ({ service: 'a', instance: 'a-1', port });
const anyPorts = (count) => Array(count).fill(wanted(0));

it('assigns distinct ports that the system cannot give to another socket as ephemeral ones', async () => {
  const ports = (await assignPorts('127.0.0.1', anyPorts(30))).map(({ port }) => port);
  expect(new Set(ports).size).toBe(30);
  expect(ports.filter((port) => port < 1_024 || port >= 32_768)).toEqual([]);
});

it('does not assign a reserved port, although nothing listens on it', async () => {
  const reserved = Array.from({ length: 32_768 }, (_, index) => wanted(2 * index));
  const assigned = await assignPorts('127.0.0.1', anyPorts(30), { reserved });
  expect(assigned.map(({ port }) => port % 2)).toEqual(Array(30).fill(1));
});
