import { fileURLToPath } from 'node:url';
import { defineSystem } from 'holdfast/topology';
import { etlCommand, exportWarehouseCommand } from './analytics/commands.ts';
import { adminCommand } from './commands/admin.ts';
import { demoCommand } from './commands/demo.ts';
import { ownerCommand } from './commands/owner.ts';
import { databaseReadStatsCommand } from './commands/reads.ts';
import { terminalChatCommand } from './commands/say.ts';
import { AnalyticsApi } from './contracts/analytics.ts';
import { AuthenApi } from './contracts/authen.ts';
import { ChatApi } from './contracts/chat.ts';
import { linkPreviewPaths, pagePrefix } from './contracts/page-paths.ts';
import { BookingWithTransferApi } from './contracts/transfer.ts';
import { demo } from './demo/demo.ts';

const retries = {
  /**
   * Clients rely on a 504 after this long, so it is set explicitly. By default a slow attempt of a typed
   * operation keeps running.
   */
  attemptTimeoutMs: 2_000,
  /**
   * Clients also rely on PUT and DELETE being retried on another instance before that timeout. By default
   * only reads are. See contracts/repeated-writes.ts.
   */
  idempotent: ['PUT /*', 'DELETE /*'],
};

const linkEnv = { GATEWAY_ADDRESS: '{gateway}' };
const mailingService = {
  env: { DATABASE_URL: '{postgres}', DEMO_MAIL_FOLDER: '{data}/../../mail', ...linkEnv },
  // In a deployment only PUBLIC_URL can say where customers reach the gateway.
  deploy: { env: { GATEWAY_ADDRESS: '', DEMO_MAIL_FOLDER: '' } },
};

const policies = {
  authen: { label: 'authenService', ...retries },
  chat: { label: 'chatService', ...retries },
  booking: { label: 'bookingService', ...retries },
  analytics: { label: 'analyticsService', ...retries },
};
/** A real shop has no second instance to try, and its machine may be slow. */
const servedPolicies = Object.fromEntries(
  Object.entries(policies).map(([name, policy]) => [name, { ...policy, attemptTimeoutMs: 15_000 }]),
);
/** Limits that are low enough to be demonstrated by hand. */
const demonstrationLimits = { inFlightMax: 10, loadAlertPerS: 5 };

const pageRouteOf = (path: string) => ({
  prefix: pagePrefix,
  keepPrefix: true,
  path,
  methods: ['GET'],
  service: 'booking' as const,
});

export default defineSystem({
  name: 'barbershop',
  summary: 'a barbershop: accounts of customers and barbers, appointments, and live chat',
  services: {
    authen: {
      main: new URL('./authen/main.ts', import.meta.url),
      api: AuthenApi,
      port: 8200,
      instances: 2,
      ...mailingService,
    },
    chat: {
      main: new URL('./chat/main.ts', import.meta.url),
      api: ChatApi,
      port: 8210,
      // Each instance holds a shard of the user cache in memory.
      instances: 3,
      env: {
        DATABASE_URL: '{postgres}',
        USER_CACHE: '{redis}',
        CHAT_ADDRESS: '{address}',
        CHAT_ADDRESSES: '{addresses}',
      },
      // Without a fixed address list the instances discover each other in the registry, so their number can
      // be scaled.
      deploy: { env: { CHAT_ADDRESSES: '' } },
    },
    booking: {
      main: new URL('./booking/main.ts', import.meta.url),
      api: BookingWithTransferApi,
      port: 8220,
      instances: 2,
      ...mailingService,
    },
    // One instance, because it owns the warehouse's file.
    analytics: {
      main: new URL('./analytics/main.ts', import.meta.url),
      api: AnalyticsApi,
      port: 8230,
      deploy: { volumeGiB: 5, memoryMiB: 768 },
    },
  },
  // The contracts add a route for each operation. These routes forward all other paths, such as
  // `/authen/health`.
  routes: [
    { prefix: '/authen', service: 'authen' },
    { prefix: '/chat', service: 'chat' },
    { prefix: '/booking', service: 'booking', auth: 'required' },
    { prefix: '/analytics', service: 'analytics', auth: 'required' },
    // The chat service authorizes connections itself: it accepts the WebSocket first, so that the client
    // receives the reason for a rejection. A healthy instance accepts immediately, so an instance that is
    // slow to accept is treated as hung.
    {
      prefix: '/chat',
      path: '/chat/:identifier',
      service: 'chat',
      hashBy: { param: 'identifier' },
      attemptTimeoutMs: 1_000,
    },
    {
      path: '/accounts/:id',
      methods: ['DELETE'],
      auth: 'required',
      transaction: fileURLToPath(new URL('./deletion/route.ts', import.meta.url)),
    },
  ],
  pages: [{ prefix: pagePrefix, files: fileURLToPath(new URL('./page/dist', import.meta.url)) }],
  gateway: {
    defaults: { errors: 'detail', rateLimit: { perS: 200, burst: 400 } },
    services: {
      ...policies,
      authen: { ...policies.authen, ...demonstrationLimits },
      chat: { ...policies.chat, ...demonstrationLimits },
    },
    auth: { service: 'authen' },
  },
  serve: {
    services: {
      authen: { module: new URL('./authen/served.ts', import.meta.url), env: linkEnv },
      chat: { module: new URL('./chat/served.ts', import.meta.url) },
      booking: { module: new URL('./booking/served.ts', import.meta.url), env: linkEnv },
      analytics: { module: new URL('./analytics/served.ts', import.meta.url) },
    },
    // Authen redirects the root to the page.
    routes: [
      { path: '/', methods: ['GET'], service: 'authen' },
      { path: pagePrefix, methods: ['GET'], service: 'booking' },
      ...linkPreviewPaths.map(pageRouteOf),
    ],
    gateway: { services: servedPolicies },
  },
  commands: [
    ownerCommand,
    adminCommand,
    demoCommand,
    terminalChatCommand,
    databaseReadStatsCommand,
    etlCommand,
    exportWarehouseCommand,
  ],
  drill: {
    clients: () => import('./load/drill.ts'),
    bugs: ['double-message', 'early-commit'],
    transactions: {
      participants: ['authen', 'chat', 'booking'],
      clients: () => import('./load/deletion-drill.ts'),
    },
  },
  scenario: () => import('./scenario.ts'),
  demo,
  showcase: new URL('./experiment/showcase.ts', import.meta.url),
  try: ['http://{gateway}/barbershop in a browser: talk to a barber'],
});
