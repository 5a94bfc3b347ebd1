import type { Socket } from 'node:net';

// These functions run in the migration command's processes, perhaps on an older Node. They are passed as
// text, so they may use nothing but their parameters and Node's globals.

/** Returns a CommonJS script that calls the function. */
export function functionToCommonJsScript<Args extends unknown[]>(
  guest: (load: NodeJS.Require, ...args: Args) => void,
  ...args: Args
): string {
  return `(${guest})(require, ...${JSON.stringify(args)});\n`;
}

/**
 * Redirects every connection of a Node process to the simulation's database. With `allowsUnixSockets`, Unix
 * sockets other than PostgreSQL's are left alone, because build tools use them.
 */
export function redirectConnections(
  load: NodeJS.Require,
  socketPath: string,
  allowsUnixSockets: boolean,
): void {
  const net = load('node:net');
  const tls = load('node:tls');
  const tlsRequest = Buffer.from('0000000804d2162f', 'hex');
  const { connect, write } = net.Socket.prototype;

  net.Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
    const [{ path }, onConnect] = Array.isArray(args[0]) ? args[0] : net._normalizeArgs(args);
    const isAllowed = path && allowsUnixSockets && !path.includes('.s.PGSQL');
    if (isAllowed) return connect.apply(this, args);

    connect.call(this, { path: socketPath }, onConnect ?? (() => {}));

    // A client that requires TLS gets a positive response, and then continues on its plain socket.
    this.write = (data: unknown, ...rest: unknown[]) => {
      const isTlsRequest = Buffer.isBuffer(data) && tlsRequest.equals(data);
      if (!isTlsRequest) return write.call(this, data, ...rest);

      setImmediate(() => this.push('S'));
      return true;
    };
    return this;
  };

  const connectSecurely = tls.connect;
  tls.connect = (options: { socket?: Socket }, ...rest: unknown[]) => {
    const { socket } = options;
    if (socket === undefined) return connectSecurely(options, ...rest);
    setImmediate(() => socket.emit('secureConnect'));
    return socket;
  };

  load('node:module').syncBuiltinESMExports();
}

/** Ends the process before it starts code whose connections could not be redirected. */
export function refuseNativeCode(load: NodeJS.Require, exitCode: number): void {
  const refuse = (what: unknown): never => {
    load('node:fs').writeSync(2, `It starts ${Object(what).file ?? what}.\n`);
    return process.exit(exitCode);
  };

  const childProcess = load('node:child_process');
  childProcess.ChildProcess.prototype.spawn = refuse;
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) childProcess[name] = refuse;
  process.execve = refuse;

  // Password hashing is the only native code that is allowed: seed scripts need it, and it opens no socket.
  const { dlopen } = process;
  process.dlopen = (...args) => (/bcrypt|argon2/.test(args[1]) ? dlopen(...args) : refuse(args[1]));

  load('node:module').syncBuiltinESMExports();
}

/** Runs inside the network namespace: serves PostgreSQL's port there, for as long as the command runs. */
export function runWithPostgresRelay(
  load: NodeJS.Require,
  socketPath: string,
  command: string,
  nodeOptions: string,
): void {
  const net = load('node:net');
  const relay = (client: Socket): void => {
    const server = net.connect(socketPath).on('error', () => client.destroy());
    client
      .on('error', () => server.destroy())
      .pipe(server)
      .pipe(client);
  };

  net.createServer({ noDelay: true }, relay).listen(5432, () => {
    const env = { ...process.env, NODE_OPTIONS: nodeOptions };
    load('node:child_process')
      .spawn(command, { shell: true, stdio: 'inherit', env })
      .on('exit', (code: number | null) => process.exit(code ?? 1));
  });
}
