import { type Agent, get } from 'node:http';

/** Has B pass a message to A. Returns the error, or undefined if the message came back unchanged. */
export function ask(url: string, agent: Agent, msg: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const sent = get(`${url}?msg=${msg}`, { agent }, (answer) => {
      let text = '';
      answer.setEncoding('utf8');
      answer.on('data', (chunk: string) => {
        text += chunk;
      });
      answer.on('error', (error) => resolve(String(error)));
      answer.on('end', () => {
        const isRight = answer.statusCode === 200 && text.includes(`{"echo":"${msg}"}`);
        resolve(isRight ? undefined : `${answer.statusCode} ${text}`);
      });
    });
    sent.on('error', (error) => resolve(String(error)));
  });
}
