import { createClient } from 'holdfast/client';
import { startServices } from 'holdfast/testing';
import { AuthenApi } from '../contracts/authen.ts';
import { BookingWithTransferApi } from '../contracts/transfer.ts';
import barbershop from '../system.ts';
import { allDayWorkingHours } from './booking.ts';
import { startMailServer } from './mail-server.ts';
import { hangMs } from './steps.ts';

export const password = 'a long secret';
export const tokenIn = ({ url }) => new URL(url).hash.slice(1);
export const accountOf = (username) => ({
  username,
  password,
  first_name: username,
  last_name: 'Fernandez-Rodriguez',
});
export const shopSettings = {
  name: 'Cut; "Dry", & Co',
  address: '1 High St, Town',
  phone: '',
  time_zone: 'UTC',
  currency: 'EUR',
  notice_minutes: 0,
  horizon_days: null,
  upcoming_max: null,
  auto_confirm: true,
};

/** Typed clients for one visitor of the gateway. `headers` is called for each request. */
export function visitorAt(baseUrl, headers = async () => ({}), fetch = globalThis.fetch) {
  return {
    ...createClient(BookingWithTransferApi, { baseUrl, headers, fetch }),
    authen: createClient(AuthenApi, { baseUrl, headers, fetch }),
    async ask(method, path, json) {
      const response = await fetch(baseUrl + path, {
        method,
        headers: await headers(),
        body: JSON.stringify(json),
      });
      return { status: response.status, body: JSON.parse((await response.text()) || 'null') };
    },
  };
}

export const inProcessShopEnv = { LOG_LEVEL: 'silent' };

const analytics = { module: new URL('./idle-analytics.ts', import.meta.url) };
const system = {
  ...barbershop,
  serve: { ...barbershop.serve, services: { ...barbershop.serve.services, analytics } },
};

const from = (address) => ({ 'x-forwarded-for': address });

async function setUp(owner) {
  await owner.saveSettings(shopSettings);
  await owner.saveService({ name: 'Cut', minutes: 30, cleanup_minutes: 10, price: 20.1, barber_ids: null });
  await owner.saveService({
    name: 'Beard',
    minutes: 20,
    cleanup_minutes: 0,
    price: 10.2,
    barber_ids: null,
  });
}

/** The services of a shop that has no owner yet. */
export function startEmptyShop(database, env = inProcessShopEnv) {
  return startServices({ systems: [system] }, { env, database });
}

/** A new shop in this process, as `holdfast serve` runs it, with an owner, two services and a mail server. */
export async function startManagedShop(database, variables = {}) {
  const mail = await startMailServer();
  const env = {
    ...inProcessShopEnv,
    ...variables,
    SMTP_URL: mail.url,
    PUBLIC_URL: 'https://shop.example',
    HOLDFAST_TRUSTED_PEERS: '127.0.0.1',
  };
  const app = await startEmptyShop(database, env);
  const gateway = app.address('gateway');
  // The test plays the proxy. Each user has a network address, and the guest has a new one each day.
  const guest = visitorAt(gateway, async () => from(`10.0.${Math.floor(offsetMs / 86_400_000) % 256}.1`));
  const tokens = new Map();
  let offsetMs = 0;
  let count = 0;

  function signedIn(username, { user_id: id, token }, address = `10.1.${id >> 8}.${id % 256}`) {
    tokens.set(id, token);
    const headers = async () => {
      if (!tokens.has(id)) tokens.set(id, (await guest.authen.signIn({ username, password })).token);
      return { ...from(address), authorization: `Bearer ${tokens.get(id)}` };
    };
    return { id, username, headers, ...visitorAt(gateway, headers) };
  }
  const join = async (username, link) =>
    signedIn(username, await guest.authen.join({ ...accountOf(username), token: tokenIn(link) }));

  const owner = await join('olga', await app.client(AuthenApi).ownerLink({}));
  await setUp(owner);

  const date = (days = 3) => new Date(Date.now() + offsetMs + days * 86_400_000).toISOString().slice(0, 10);
  return {
    newDatabase: database,
    app,
    mail,
    gateway,
    guest,
    owner,
    date,
    guestFrom: (address) => visitorAt(gateway, async () => from(address)),
    at: (time, days = 3) => `${date(days)}T${time}:00.000Z`,
    async newBarber(hours = {}) {
      const barber = await join(`barber${++count}`, await owner.authen.invite({}));
      await barber.saveHours({ id: barber.id, hours: { ...allDayWorkingHours, ...hours } });
      return barber;
    },
    async newUser(more = {}, address = undefined) {
      const account = { ...accountOf(`user${++count}`), ...more };
      await guest.authen.signUp(account);
      return signedIn(account.username, await guest.authen.signIn(account), address);
    },
    runJobs: () => app.runJobs(hangMs),
    /** Runs the jobs that are due before and after the time passes. Users sign in again afterwards. */
    async pass(ms, { runsJobsFirst = true } = {}) {
      if (runsJobsFirst) await app.runJobs(hangMs);
      offsetMs += ms;
      tokens.clear();
      app.moveClock(ms);
      await app.runJobs(hangMs);
    },
    /** Moves to the next noon that is over a day away, so that no test meets a midnight or a used quota. */
    nextDay() {
      return this.pass(Date.parse(this.at('12:00', 2)) - Date.now() - offsetMs, { runsJobsFirst: false });
    },
    stop: () => app.stop().finally(mail.close),
  };
}
