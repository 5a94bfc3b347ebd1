import type { Socket } from 'node:net';
import type { FastifyInstance } from 'fastify';
import { type AssertionFailure, must } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import type { Instance, InstanceState } from '../../../network/calls/index.ts';
import { outsideRequestContext, serviceNameEchoMetadata } from '../../../network/calls/serving/index.ts';
import { clusterKeyGuard } from '../access/key.ts';
import { logClusterKeyChanges } from '../access/key-changes.ts';
import type { Colocation } from '../colocation.ts';
import type { ServiceContext, ServiceDefinition } from '../define.ts';
import { withErrorBodyFallback } from '../errors.ts';
import { createFastifyApp } from '../http/http.ts';
import { indexRoutes } from '../http/route-index.ts';
import { HttpServerTransport } from '../http/transport.ts';
import { limits as defaultLimits, type ServiceLimits } from '../limits.ts';
import type { LinkRpcServer } from '../links/link-endpoints.ts';
import { MalformedRequestResponder } from '../port/client-errors.ts';
import { PortListener } from '../port/listener.ts';
import { checkPortIsFree, httpBaseUrlOf } from '../port/open-port.ts';
import {
  customProtocol,
  customProtocolNoRegistryError,
  type SocketAcceptor,
} from '../port/own-protocol.ts';
import { ListenerTlsTerminator } from '../port/port-tls.ts';
import type { Endpoint } from '../requests/endpoints.ts';
import type { DirectRoute } from '../requests/front.ts';
import { RequestIntake } from '../requests/intake.ts';
import type { ProtocolServerContext } from '../requests/serving.ts';
import type { ServiceEnvironment } from '../settings/environment.ts';
import { ServiceDatabase } from '../storage/database.ts';
import { createTracedMessageHandler } from '../telemetry/messages.ts';
import { ServiceTelemetry } from '../telemetry/telemetry.ts';
import { reportAssertionFailure } from './bugs.ts';
import { acceptCallLinks } from './call-links.ts';
import { type DrainDependencies, drainService } from './drain.ts';
import { DrainDeadline } from './drain-deadline.ts';
import { setInstanceEjected } from './ejection.ts';
import { type LazyGrpcServerTransport, openGrpcTransport } from './grpc-transport.ts';
import { ReportedInstanceState } from './instance-state.ts';
import { noOutboundClients, openOutboundClients } from './outbound.ts';
import { endpointExposureWarnings } from './plaintext.ts';
import { addPlatformRoutes } from './platform-routes.ts';
import { announcedHost, RegistryConnection } from './registration.ts';
import type { ColocatedService, StartOptions } from './running.ts';

export interface ServiceRuntimeOptions extends StartOptions {
  readonly colocation?: Colocation | undefined;
}

/** Puts the parts of a running service together, and starts them in order. */
export class ServiceRuntime implements ColocatedService {
  readonly name: string;
  readonly log: Logger;
  readonly drainDeadline: DrainDeadline;
  readonly #definition: ServiceDefinition;
  readonly #options: ServiceRuntimeOptions;
  readonly #env: ServiceEnvironment;
  readonly #limits: ServiceLimits;
  readonly #registry: RegistryConnection;
  #outbound = noOutboundClients;
  readonly #intake: RequestIntake;
  readonly #serving: ProtocolServerContext;
  readonly #transport: HttpServerTransport;
  readonly #clientErrors: MalformedRequestResponder;
  readonly #telemetry: ServiceTelemetry;
  readonly #database = new ServiceDatabase();
  readonly #drainCallbacks: (() => unknown)[] = [];
  readonly #tls: ListenerTlsTerminator | undefined;
  #context: ServiceContext | undefined;
  #listener: PortListener | undefined;
  #app: FastifyInstance | undefined;
  routeIndex: ColocatedService['routeIndex'];
  #grpc: LazyGrpcServerTransport | undefined;
  #linkEndpoints: LinkRpcServer | undefined;
  readonly #state = new ReportedInstanceState(() => this.#reportState());
  #port = 0;
  #workFinished: Promise<unknown> | undefined;
  #drained: Promise<void> | undefined;

  constructor(
    definition: ServiceDefinition,
    options: ServiceRuntimeOptions,
    env: ServiceEnvironment,
    log: Logger,
  ) {
    const { host, colocation } = options;
    this.#definition = definition;
    this.#options = options;
    this.#env = env;
    this.name = definition.name;
    this.log = log;
    this.#tls = ListenerTlsTerminator.open(definition, env, log);
    const limits = { ...defaultLimits, ...definition.limits, ...options.limits };
    const errorBody = withErrorBodyFallback(definition.errorBody, log);
    this.#limits = limits;
    this.drainDeadline = new DrainDeadline(limits, env);
    const addresses = definition.addresses?.(env.variables) ?? {};
    const onListed = (): void => this.#state.setListed();
    this.#registry = new RegistryConnection({
      host,
      env,
      log,
      addresses,
      defaultAddresses: definition.defaultAddresses,
      onListed,
      discovery: options.discovery,
    });
    this.#telemetry = new ServiceTelemetry({
      ...definition,
      service: this.name,
      env,
      log,
      host,
      colocation,
    });
    this.#clientErrors = new MalformedRequestResponder({ clock: host.clock, limits, errorBody });
    const { requests } = this.#telemetry;
    const onBug = (error: AssertionFailure): void => reportAssertionFailure(error, this.log, options.onBug);
    const names = [this.name, options.env?.HOLDFAST_SERVICE ?? this.name];
    this.#intake = new RequestIntake(names, { host, limits, errorBody, log, requests, onBug }, env);
    this.#serving = this.#intake.serving;
    this.#transport = new HttpServerTransport(this.#serving, this.#clientErrors);
  }

  get instance(): string {
    return this.#env.instance ?? `${this.name}-${this.#port}`;
  }

  get host(): string {
    return this.#env.host;
  }

  get port(): number {
    return this.#port;
  }

  /** The requested port; 0 picks a free one. */
  get #requestedPort(): number {
    return this.#env.port ?? this.#options.port ?? 0;
  }

  get address(): string {
    return httpBaseUrlOf(this.host, this.#port);
  }

  get state(): InstanceState {
    return this.#state.current;
  }

  get context(): ServiceContext {
    return must(this.#context, 'the context of a service that has started');
  }

  get isDatabaseReady(): boolean {
    return this.#database.isReady;
  }

  get metadata(): Instance['metadata'] {
    const own = this.#definition.metadata;
    const link = this.#linkEndpoints?.metadata;
    return link === undefined ? own : { ...own, ...link };
  }

  async start(config: unknown): Promise<void> {
    try {
      await this.#checkPort();
      await this.#openClients();
      await this.#build(config);
      await this.#listen();
    } catch (error) {
      await this.#abandon();
      throw error;
    }
    const { colocation } = this.#options;
    const warnings = colocation === undefined ? endpointExposureWarnings(this.#definition, this.#env) : [];
    for (const error of warnings) this.log.warn({ error });
    logClusterKeyChanges(this.log, this.#env.variables);

    const registered = { host: announcedHost(this.#env), port: this.#port };
    this.#linkEndpoints?.start(registered, this.#registry.incarnation);
    // A service that serves raw connections through an `HttpFront` does not advertise that it echoes the
    // target-service header, because the `HttpFront` writes its own responses without that header.
    this.#registry.metadata = this.#listener?.hasFront
      ? this.metadata
      : { ...this.metadata, ...serviceNameEchoMetadata(this.name) };
    if (this.#definition.announce !== false) {
      this.#registry.announce(this.name, this.instance, this.#port, this.#state.onceStarted);
    }
    this.#state.set('ready');
    this.#telemetry.started({
      instance: this.instance,
      calls: this.#outbound.calls,
      inFlight: () => this.#intake.inFlight + (this.#grpc?.inFlight ?? 0),
      inFlightMax: this.#limits.requestsInFlightMax,
    });
    const phrase = this.#options.isAuxiliary ? 'started' : 'listening';
    const place = this.#port === 0 ? {} : { port: this.#port, address: this.address };
    this.log.info(phrase, { ...place, instance: this.instance });
  }

  readonly acceptsWebSockets = (): boolean => this.#listener?.acceptsWebSockets === true;

  acceptLocal(socket: Socket): void {
    must(this.#listener, 'a listener').server.emit('connection', socket);
  }

  finishWork(): Promise<unknown> {
    this.#workFinished ??= Promise.allSettled(this.#drainCallbacks.map((end) => end()));
    return this.#workFinished;
  }

  drain(timeoutMs?: number): Promise<void> {
    this.#drained ??= outsideRequestContext(drainService, this.#parts(), timeoutMs);
    return this.#drained;
  }

  /** Detects a port in use before the service opens its storage and contacts its peers. */
  async #checkPort(): Promise<void> {
    const port = this.#options.colocation?.isPortHeldByParent ? 0 : this.#requestedPort;
    if (port !== 0 && this.#options.sharesPort !== 'further')
      await checkPortIsFree(this.host, port, this.#limits.portCheckMs);
  }

  async #openClients(): Promise<void> {
    await this.#registry.open({ isNeededNow: this.#definition.calls !== false });
    const { discovery } = this.#registry;
    // A peer without a key refuses a link that has one.
    const links = this.#env.hasMadeUpKey ? { clusterKey: undefined } : this.#env;
    const options = { host: this.#options.host, discovery, zone: this.#env.zone, links };
    this.#outbound = await openOutboundClients(this.#definition, {
      ...options,
      ...this.#telemetry.callsObserver,
    });
  }

  async #build(config: unknown): Promise<void> {
    const { colocation } = this.#options;
    const provided = this.#provided(config);
    const context = await this.#database.open(this.#definition, provided, this.#telemetry, colocation);
    this.#context = context;

    const listener = await this.#createListener(context);
    const { rewriteUrl } = this.#definition;
    const parts = { listener, transport: this.#transport, clientErrors: this.#clientErrors, rewriteUrl };
    const app = createFastifyApp({ ...this.#serving, ...parts });
    this.#app = app;
    if (colocation && !rewriteUrl) this.routeIndex = indexRoutes(app);

    addPlatformRoutes(app, context, {
      serving: this.#serving,
      database: this.#database,
      telemetry: this.#telemetry,
      allCalls: this.#outbound.all,
      state: () => this.state,
      notReadyReason: () => this.#state.notReadyReason,
      areDatabasesReady: () => this.isDatabaseReady && colocation?.front?.areOthersReady() !== false,
      setEjected: (isEjected) => setInstanceEjected(this, this.#parts(), isEjected),
    });
    app.register(async (scope) => {
      const { broken } = this.#env;
      if (broken !== undefined) {
        this.log.warn({ error: `It is broken on purpose, for tests of drills: ${broken}` });
        (await import('../faults/broken.ts')).injectDeliberateServiceBug(scope, broken, () => this.address);
      }
      await this.#definition.http?.(scope, context);
    });
    await app.ready();
    if (this.#linkEndpoints !== undefined) acceptCallLinks(this.#linkEndpoints, listener, this.#serving);
  }

  #provided(config: unknown): Omit<ServiceContext, 'database'> {
    const { host, colocation } = this.#options;
    return {
      name: this.name,
      calls: this.#outbound.calls,
      callsBy: this.#outbound.callsBy,
      discovery: this.#registry.discovery,
      host,
      log: this.log,
      env: this.#env,
      config,
      meter: this.#telemetry.meter,
      requireKey: clusterKeyGuard({ env: this.#env, host }),
      requireCaller: (...services) => clusterKeyGuard({ env: this.#env, host }, services),
      allowed: this.#definition.allow,
      onDrain: (end) => this.#drainCallbacks.push(end),
      notificationRelay: colocation?.notificationRelay,
      acceptConnections: (magic, accept) => {
        if (colocation !== undefined) throw customProtocolNoRegistryError(this.name);
        this.#acceptConnections(magic, accept);
      },
      acceptWebSockets: (accept) =>
        must(this.#listener, 'WebSockets are accepted by what `http` sets up').acceptWebSockets(accept),
      handleMessage: createTracedMessageHandler(host, this.#telemetry.requests),
      serveOverLink: (endpoints, unwrappedHttp) => this.#serveOverLink(endpoints, unwrappedHttp),
      linkAddress: () => this.#linkEndpoints?.address,
      serveDirectly: (routes) => this.#serveDirectly(routes),
      setNotReady: (reason) => this.#state.setNotReady(reason),
      allowRequestTime: (timeoutMs) => this.drainDeadline.allow(timeoutMs),
      serveWith: (make) => must(this.#listener, 'a front is set up by `http`').serveWith(make),
    };
  }

  async #serveOverLink(
    endpoints: readonly Endpoint[],
    unwrappedHttp?: ServiceDefinition['http'],
  ): Promise<void> {
    // The binary link protocol would bypass the deliberate bugs of `holdfast up --break`, which are Fastify
    // hooks.
    if (this.#env.broken !== undefined) return;
    const { LinkRpcServer } = await import('../links/link-endpoints.ts');
    // Gateways may forward over the binary link protocol only if nothing wraps `http`, because a wrapper may
    // add hooks and routes that a client's request must not bypass.
    const takesForwarded =
      unwrappedHttp === this.#definition.http && this.#definition.rewriteUrl === undefined;
    const { clusterKey } = this.#env;
    this.#linkEndpoints ??= new LinkRpcServer({ ...this.#serving, clusterKey });
    this.#linkEndpoints.add(endpoints, { takesForwarded });
  }

  async #serveDirectly(routes: readonly DirectRoute[]): Promise<void> {
    if (this.#env.broken !== undefined) return;
    const { FastPathRouteServer } = await import('../http/direct-routes.ts');
    const direct = new FastPathRouteServer(routes, this.#serving);
    must(this.#listener, 'routes are set up by `http`').serveDirectly(direct.accept.bind(direct));
  }

  #acceptConnections(magic: Uint8Array, accept: SocketAcceptor): void {
    const { host } = this.#options;
    const callers = this.#definition.allow?.connections;
    const listener = must(this.#listener, 'connections are accepted by what `http` sets up');
    listener.speak(customProtocol({ magic, callers, accept, host, log: this.log }));
  }

  async #createListener(context: ServiceContext): Promise<PortListener> {
    const { host } = this.#options;
    this.#grpc = await openGrpcTransport(this.#definition, context, this.#serving);
    this.#listener = new PortListener({
      clock: host.clock,
      limits: this.#limits,
      clientErrors: this.#clientErrors,
      onRequest: this.#transport.onRequest,
      isMisdirected: (headers) => this.#intake.isMisdirected(headers),
      http2: this.#grpc,
      tls: this.#tls,
      requests: this.#telemetry.requests,
    });
    return this.#listener;
  }

  async #listen(): Promise<void> {
    const { colocation, sharesPort } = this.#options;
    if (colocation?.isPortHeldByParent) this.#port = this.#requestedPort;
    if (colocation?.isPortHeldByParent || colocation?.hasPort === false) return;
    const listener = must(this.#listener, 'a listener');
    const place = { host: this.host, port: this.#requestedPort, reusePort: sharesPort !== undefined };
    this.#port = await listener.listen(place, this.#env.variables.HOLDFAST_ALSO_LOOPBACK === 'true');
    // A failed accept (too many open files) concerns one connection; the service goes on.
    listener.server.on('error', (error) => this.log.error({ status: 'error', error }));
  }

  /** The start has failed, so everything that was opened is closed again. */
  async #abandon(): Promise<void> {
    await Promise.allSettled([this.#app?.close(), this.#outbound.calls.close(), this.#registry.close()]);
    await this.#database.close();
    this.#intake.close();
    void this.#telemetry.close(0);
  }

  #reportState(): void {
    if (this.#grpc !== undefined) this.#grpc.serving = this.state === 'ready';
    this.#registry.setState(this.state);

    const { incarnation, isAnnounced } = this.#registry;
    const listed = isAnnounced ? this.#state.isListed : undefined;
    const drain = this.state === 'draining' && { drainWaitMaxMs: this.drainDeadline.waitMaxMs };
    this.#options.onState?.({ state: this.state, port: this.#port, incarnation, listed, ...drain });
  }

  #parts(): DrainDependencies {
    return {
      clock: this.#options.host.clock,
      limits: this.#limits,
      delayMs: this.#env.drainDelayMs ?? 0,
      deadline: this.drainDeadline,
      log: this.log,
      listener: this.#listener as PortListener,
      intake: this.#intake,
      telemetry: this.#telemetry,
      grpc: this.#grpc,
      registry: this.#registry,
      app: this.#app as FastifyInstance,
      linkEndpoints: this.#linkEndpoints,
      calls: this.#outbound.calls,
      finishWork: () => this.finishWork(),
      setState: (state) => this.#state.set(state),
    };
  }
}
