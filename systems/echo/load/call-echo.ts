import { type Agent, get } from 'node:http';
import { text } from 'node:stream/consumers';

/** Has B pass a message to A. Returns the error, or undefined if the message came back unchanged. */
export function callEcho(url: string, agent: Agent, msg: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const fail = (error: unknown): void => resolve(String(error));
    const sent = get(`${url}?msg=${msg}`, { agent }, (response) => {
      text(response).then((body) => {
        const isRight = response.statusCode === 200 && body.includes(`{"echo":"${msg}"}`);
        resolve(isRight ? undefined : `${response.statusCode} ${body}`);
      }, fail);
    });
    sent.on('error', fail);
  });
}
