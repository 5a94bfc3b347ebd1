import type { Address, Host } from 'holdfast/host';

/** The outcome of a request. */
export type SimulatedRequestOutcome<Answer> =
  | { readonly kind: 'answered'; readonly answer: Answer }
  /** The connection broke, so no response will come. */
  | { readonly kind: 'broken'; readonly mayHaveArrived: boolean };

/**
 * Sends a request over its own connection, like HTTP without keep-alive: it arrives at most once, and the
 * server notices when the client has left. `done` is called once, asynchronously, and never after the
 * returned function was called.
 */
export function sendSimulatedRequest<Answer>(
  { network }: Pick<Host, 'network'>,
  to: Address,
  question: unknown,
  done: (reply: SimulatedRequestOutcome<Answer>) => void,
): () => void {
  let isOver = false;
  let mayHaveArrived = false;
  let text = '';
  const end = (reply: SimulatedRequestOutcome<Answer>): void => {
    if (isOver) return;
    isOver = true;
    connection.destroy();
    done(reply);
  };
  const connection = network.connect(to, {
    opened: () => {
      mayHaveArrived = true;
      connection.write(Buffer.from(`${JSON.stringify(question)}\n`));
    },
    received: (bytes) => {
      text += Buffer.from(bytes).toString();
      if (text.endsWith('\n')) end({ kind: 'answered', answer: JSON.parse(text) as Answer });
    },
    ended: () => end({ kind: 'broken', mayHaveArrived }),
    closed: () => end({ kind: 'broken', mayHaveArrived }),
  });
  return () => {
    isOver = true;
    connection.destroy();
  };
}

/** `answer` handles each request, and returns a function to call if the client leaves before the reply. */
export function serveSimulatedRequests<Question, Answer>(
  { network }: Pick<Host, 'network'>,
  port: number,
  answer: (question: Question, reply: (answer: Answer) => void) => () => void,
): void {
  network.listen(
    { host: '0.0.0.0', port },
    (connection) => {
      let text = '';
      let leave: (() => void) | undefined;
      return {
        received: (bytes) => {
          text += Buffer.from(bytes).toString();
          if (!text.endsWith('\n') || leave !== undefined) return;
          leave = answer(JSON.parse(text) as Question, (reply) => {
            connection.write(Buffer.from(`${JSON.stringify(reply)}\n`));
            connection.end();
          });
        },
        closed: () => leave?.(),
      };
    },
    () => {},
  );
}
