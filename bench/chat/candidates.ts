import path from 'node:path';
import { ServiceProcess } from 'holdfast/service/testing';
import { LoadTestUserFactory } from '../../systems/barbershop/load/guests.ts';
import { cpuUsOf, startMeasuredProcess } from '../measure/child.ts';
import { type ChatMemberLogin, ChatMembersProcess } from './members.ts';
import type { ChatRoomWorkload } from './settings.ts';

export const chatCandidateNames = {
  socketIo: 'socket.io',
  keepsNothing: 'holdfast, in memory',
  durable: 'holdfast',
};

/** A chat server under measurement. */
export interface ChatServerCandidate {
  readonly name: string;
  /** The server's CPU time so far. */
  cpuUs(): number;
  /** Connects the workload's chat clients, and resolves when all have joined their rooms. */
  gather(crowd: ChatRoomWorkload): Promise<ChatMembersProcess>;
  stop(): Promise<unknown>;
}

export async function startSocketIoCandidate(): Promise<ChatServerCandidate> {
  const server = await startMeasuredProcess(path.join(import.meta.dirname, 'socket-io.ts'));
  const url = `ws://127.0.0.1:${server.port}/socket.io/?EIO=4&transport=websocket`;
  const seatsIn = (room: number, { members, name }: ChatRoomWorkload): readonly ChatMemberLogin[] => {
    const query = new URLSearchParams({ room: `${name} ${room}` });
    return Array<ChatMemberLogin>(members).fill({ url: `${url}&${query}`, headers: {} });
  };
  return {
    name: chatCandidateNames.socketIo,
    cpuUs: server.cpuUs,
    gather: (crowd) =>
      ChatMembersProcess.enter({
        dialect: 'socket.io',
        rooms: Array.from({ length: crowd.rooms }, (_, room) => seatsIn(room, crowd)),
      }),
    stop: server.stop,
  };
}

/** Starts one unmodified instance of the chat service, which stores its messages in `folder`. */
export async function startHoldfastChatCandidate(
  name: string,
  authen: ServiceProcess,
  folder: string,
): Promise<ChatServerCandidate> {
  const chat = new ServiceProcess('systems/barbershop/chat/main.ts', {
    env: { ...productionEnvVariables, AUTHEN_ADDRESS: authen.address, HOLDFAST_DATA: folder },
  });
  await chat.start();
  const guests = new LoadTestUserFactory({ authen: authen.url, chat: chat.url });
  const nick = name.replaceAll(/\W/g, '');
  const customer = await guests.join(`${nick}-c`, 'customer');
  const employee = await guests.join(`${nick}-e`, 'employee');
  const roomOf = async (members: number): Promise<readonly ChatMemberLogin[]> => {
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
      const seats: (readonly ChatMemberLogin[])[] = [];
      while (seats.length < rooms) seats.push(await roomOf(members));
      return ChatMembersProcess.enter({ dialect: 'holdfast', rooms: seats });
    },
    stop: () => chat.kill(),
  };
}

/** Services run as in production, with fault injection off. */
export const productionEnvVariables = {
  HOLDFAST_FAULTS: 'off',
  CLUSTER_KEY: 'bench-key-bench-key-bench-key-bench-key',
};
