import pg from 'pg';

const boundMechanism = 'SCRAM-SHA-256-PLUS';

/**
 * A client for `channel_binding=require`, which `pg` only prefers. It sends a password in no other exchange,
 * and accepts no session without one, because a man in the middle could ask for either.
 */
export class ChannelBoundClient extends pg.Client {
  constructor(config?: pg.ClientConfig) {
    super(config);
    // These listeners run before those of `pg`, which adds its own when it connects.
    const { connection } = this;
    let isBound = false;

    const refuse = (): void => {
      connection.stream.destroy();
      const text = `channel_binding=require, but the server does not use ${boundMechanism} over TLS.`;
      connection.emit('error', new Error(text));
    };

    connection.once('authenticationCleartextPassword', refuse);
    connection.once('authenticationMD5Password', refuse);
    connection.on('authenticationSASL', ({ mechanisms }: { mechanisms: string[] }) => {
      if (!mechanisms.includes(boundMechanism)) refuse();
    });
    // `pg` fails the connection if this message lacks the server's proof.
    connection.once('authenticationSASLFinal', () => {
      isBound = true;
    });
    connection.once('readyForQuery', () => {
      if (!isBound) refuse();
    });
  }
}
