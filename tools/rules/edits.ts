/** A small edit that breaks a requirement or a promise. */
export interface BreakingEdit {
  /** What is wrong after the edit. */
  readonly fault: string;
  readonly file: string;
  /** The text to replace, which must occur once in the file. */
  readonly from: string;
  readonly to: string;
}

/** The edits, under the file of the quick tier that notices them. */
export const editsByTestFile: Readonly<Record<string, readonly BreakingEdit[]>> = {
  'systems/echo/requirements.test.ts': [
    {
      fault: 'B waits 100 s for A',
      file: 'systems/echo/service-b/call-a.ts',
      from: 'callTimeoutMs = 1_000',
      to: 'callTimeoutMs = 100_000',
    },
    {
      fault: 'B responds 200 when A has failed',
      file: 'systems/echo/service-b/service.ts',
      from: 'reply.code(503)',
      to: 'reply.code(200)',
    },
    {
      fault: 'B does not log a request',
      file: 'systems/echo/service-b/service.ts',
      from: "log.info({ endpoint: '/call-echo'",
      to: "log.debug({ endpoint: '/call-echo'",
    },
  ],
  'systems/kvs/requirements.test.ts': [
    {
      fault: 'GET ignores its causal metadata',
      file: 'systems/kvs/replica/key-routes.ts',
      from: 'store.get({ key, token: tokenOf(body, headers) }',
      to: "store.get({ key, token: '' }",
    },
    {
      fault: 'a key may have 51 characters',
      file: 'systems/kvs/replica/requests.ts',
      from: 'const most = limits.keyCharactersMax;',
      to: 'const most = limits.keyCharactersMax + 1;',
    },
    {
      fault: 'the data is not on disk',
      file: 'systems/kvs/replica/service.ts',
      from: 'mode.members : [], folder }',
      to: 'mode.members : [], folder: undefined }',
    },
    {
      fault: 'the proxy hides the status',
      file: 'systems/kvs/replica/proxy-routes.ts',
      from: 'reply.code(response.status);',
      to: '',
    },
    {
      fault: 'any client may remove a replica',
      file: 'systems/kvs/replica/view-routes.ts',
      from: "app.delete<ViewRoute>('/view', guard,",
      to: "app.delete<ViewRoute>('/view',",
    },
    {
      fault: 'causal metadata in a header is ignored',
      file: 'systems/kvs/replica/requests.ts',
      from: " ?? headers['causal-metadata']",
      to: '',
    },
  ],
  'systems/toystore/requirements.test.ts': [
    {
      fault: 'a cached toy is never invalidated',
      file: 'systems/toystore/front-end/products.ts',
      from: 'this.#each?.invalidate(name);',
      to: '',
    },
    {
      fault: 'the catalog publishes no invalidation',
      file: 'systems/toystore/catalog/service.ts',
      from: 'source.publish(names, done)',
      to: 'done()',
    },
    {
      fault: 'a purchase loses its idempotency key',
      file: 'systems/toystore/front-end/service.ts',
      from: "context.request.headers['Idempotency-Key']",
      to: 'undefined',
    },
    {
      fault: 'any client may order at a replica',
      file: 'systems/toystore/order/routes.ts',
      from: "isLab ? undefined : ['toystore']",
      to: 'undefined',
    },
    {
      fault: 'the orders are not on disk',
      file: 'systems/toystore/order/service.ts',
      from: '        folder,\n',
      to: '        folder: undefined,\n',
    },
    {
      fault: 'the stock of an abandoned order is not released',
      file: 'systems/toystore/order/catalog-calls.ts',
      from: 'release(request, done) {',
      to: "release(request, done) { return done({ kind: 'released' });",
    },
  ],
  'systems/toystore/load/customers.test.ts': [
    {
      fault: 'the client ignores its probability',
      file: 'systems/toystore/load/customers.ts',
      from: ' || !prng.chance(chance)',
      to: '',
    },
  ],
  'systems/barbershop/acceptance/requirements.test.ts': [
    {
      fault: 'customers may export all customers',
      file: 'systems/barbershop/booking/routes/roles.ts',
      from: '  exportCustomers: isOwner,\n',
      to: '',
    },
    {
      fault: 'a visit may grow into the next one',
      file: 'systems/barbershop/booking/actions/amend.ts',
      from: "if (findOverlap(firmPartsOf(others, nowMs), wanted) !== undefined) throw refusalError('taken');",
      to: '',
    },
    {
      fault: 'any user may connect to a chat',
      file: 'systems/barbershop/chat/admission.ts',
      from: ' || !isChatMember(chat, person.id)',
      to: '',
    },
    {
      fault: 'two-phase commit leaves the chats',
      file: 'systems/barbershop/deletion/route.ts',
      from: "['authen', 'chat', 'booking']",
      to: "['authen', 'booking']",
    },
    {
      fault: 'the saga leaves the chats',
      file: 'systems/barbershop/deletion/route.ts',
      from: "  .remote('erase-chats', { service: 'chat' })\n",
      to: '',
    },
    {
      fault: "a barber sees the colleagues' revenue",
      file: 'systems/barbershop/booking/routes/shop/reports.ts',
      from: 'isOwner(user) || id === user.id',
      to: 'true',
    },
    {
      fault: 'a route has no row in the table of access',
      file: 'systems/barbershop/chat/service.ts',
      from: 'await followUsers();',
      to: "app.get('/debug', () => ({})); await followUsers();",
    },
    {
      fault: 'any client may export the tables',
      file: 'systems/barbershop/table-export.ts',
      from: "{ onRequest: requireCaller('analytics') }",
      to: '{}',
    },
  ],
  'src/servers/gateway/requirements.test.ts': [
    {
      fault: 'the gateway does not use round-robin',
      file: 'src/servers/gateway/config/rules.ts',
      from: "'ring-hash' : 'round-robin'",
      to: "'ring-hash' : 'p2c'",
    },
    {
      fault: 'the gateway ignores the load threshold',
      file: 'src/servers/gateway/config/rules.ts',
      from: 'given.loadAlertPerS ?? (loadAlertPerS || undefined)',
      to: 'given.loadAlertPerS',
    },
    {
      fault: 'the gateway ignores TRIP_AFTER_FAILURES',
      file: 'src/servers/gateway/config/rules.ts',
      from: 'given.ejectAfterFailures ?? policy',
      to: 'policy',
    },
    {
      fault: 'a drain cuts off requests in flight',
      file: 'src/application/service/lifecycle/drain.ts',
      from: 'atMost(parts.deadline.fix(signalledAtMs, closedAtMs) - closedAtMs)',
      to: '0',
    },
  ],
  'src/servers/gateway/rules.test.ts': [
    {
      fault: 'the gateway has no rate limit',
      file: 'src/servers/gateway/admission.ts',
      from: "if (rateLimit === undefined) return '';",
      to: "return '';",
    },
  ],
  'src/network/calls/promises.test.ts': [
    {
      fault: 'a POST is repeatable',
      file: 'src/network/calls/core/repeatability.ts',
      from: "'declared' : 'never'",
      to: "'declared' : 'always'",
    },
    {
      fault: 'a call extends its deadline',
      file: 'src/network/calls/calls.ts',
      from: 'if (deadlineMs === undefined)\n      return requestedMs',
      to: 'if (deadlineMs === undefined || requestedMs !== undefined)\n      return requestedMs',
    },
    {
      fault: 'the next hop retries a retry',
      file: 'src/network/calls/calls.ts',
      from: 'context !== undefined && context.inheritedAttempt > 1',
      to: 'false',
    },
  ],
  'src/application/transactions/participant/participant.test.ts': [
    {
      fault: 'an early abort does not bar a late prepare',
      file: 'src/application/transactions/core/participation.ts',
      from: "none: { type: 'bar', state: 'aborted' }",
      to: 'none: late',
    },
    {
      fault: 'an abort keeps its locks',
      file: 'src/application/transactions/participant/participant.ts',
      from: "phase === 'abort' || unlocksAtCommit",
      to: 'unlocksAtCommit',
    },
  ],
  'systems/barbershop/chat/user-cache/user-cache.test.ts': [
    {
      fault: 'chat serves a user from before a change',
      file: 'systems/barbershop/chat/chat.ts',
      from: 'return changedUsers.isCurrent(person);',
      to: 'return true;',
    },
  ],
  'systems/toystore/order/synchronize.test.ts': [
    {
      fault: 'a replica claims to have caught up',
      file: 'systems/toystore/order/synchronize.ts',
      from: ' && parts.book.orders.length > last',
      to: '',
    },
  ],
  'src/servers/registry/service.test.ts': [
    {
      fault: 'any client may register',
      file: 'src/servers/registry/classic/routes.ts',
      from: 'else if (!access.isLab) throw keyRequired(context);',
      to: '',
    },
  ],
  'src/servers/collector/store/writer.test.ts': [
    {
      fault: 'telemetry exceeds its disk budget',
      file: 'src/servers/collector/store/writer.ts',
      from: 'this.#keepBudget(nowMs);',
      to: '',
    },
  ],
  'src/storage/database/postgres/replica-reads.test.ts': [
    {
      fault: 'a replica read may miss a commit',
      file: 'src/storage/database/postgres/replicas.ts',
      from: '      this.#next = undefined;\n',
      to: '',
    },
  ],
  'src/cli/up/driver/drills.test.ts': [
    {
      fault: 'a drill that loses its client leaves its faults',
      file: 'src/cli/up/driver/drills.ts',
      from: 'held.isOver = true;\n    const healed = await this.#heal();',
      to: 'held.isOver = true;\n    const healed = true;',
    },
  ],
};
