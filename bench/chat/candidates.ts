import path from 'node:path';
import { ServiceProcess } from 'holdfast/service/testing';
import { LoadUsers } from '../../systems/barbershop/load/guests.ts';
import { cpuUsOf, startChild } from '../measure/child.ts';
import { Members, type Seat } from './members.ts';
import type { Crowd } from './settings.ts';

export const names = {
  socketIo: 'socket.io',
  keepsNothing: 'holdfast, in memory',
  durable: 'holdfast',
};

/** A chat server under measurement. */
export interface Candidate {
  readonly name: string;
  /** The server's CPU time so far. */
  cpuUs(): number;
  /** Connects the crowd's members and resolves when all have joined. */
  gather(crowd: Crowd): Promise<Members>;
  stop(): Promise<unknown>;
}

export async function startSocketIo(): Promise<Candidate> {
  const server = await startChild(path.join(import.meta.dirname, 'socket-io.ts'));
  const url = `ws://127.0.0.1:${server.port}/socket.io/?EIO=4&transport=websocket`;
  const seatsIn = (room: number, { members, name }: Crowd): readonly Seat[] => {
    const query = new URLSearchParams({ room: `${name} ${room}` });
    return Array<Seat>(members).fill({ url: `${url}&${query}`, headers: {} });
  };
  return {
    name: names.socketIo,
    cpuUs: server.cpuUs,
    gather: (crowd) =>
      Members.enter({
        dialect: 'socket.io',
        rooms: Array.from({ length: crowd.rooms }, (_, room) => seatsIn(room, crowd)),
      }),
    stop: server.stop,
  };
}

/** One instance of chat as it ships, with its messages in `folder`. */
export async function startChat(name: string, authen: ServiceProcess, folder: string): Promise<Candidate> {
  const chat = new ServiceProcess('systems/barbershop/chat/main.ts', {
    env: { ...productionSettings, AUTHEN_ADDRESS: authen.address, HOLDFAST_DATA: folder },
  });
  await chat.start();
  const guests = new LoadUsers({ authen: authen.url, chat: chat.url });
  const nick = name.replaceAll(/\W/g, '');
  const customer = await guests.join(`${nick}-c`, 'customer');
  const employee = await guests.join(`${nick}-e`, 'employee');
  const roomOf = async (members: number): Promise<readonly Seat[]> => {
    const url = await guests.startChat(customer, employee);
    return Array.from({ length: members }, (_, at) => ({
      url,
      headers: (at % 2 === 0 ? customer : employee).headers,
    }));
  };
  return {
    name,
    cpuUs: () => cpuUsOf(chat.pid as number),
    async gather({ rooms, members }) {
      const seats: (readonly Seat[])[] = [];
      while (seats.length < rooms) seats.push(await roomOf(members));
      return Members.enter({ dialect: 'holdfast', rooms: seats });
    },
    stop: () => chat.kill(),
  };
}

/** Services run as in production, with fault injection off. */
export const productionSettings = {
  HOLDFAST_FAULTS: 'off',
  CLUSTER_KEY: 'bench-key-bench-key-bench-key-bench-key',
};
