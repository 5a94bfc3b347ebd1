import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from 'holdfast/service/testing';
import { afterAll, beforeAll } from 'vitest';
import { allDayWorkingHours } from './booking.ts';
import { startMailServer } from './mail-server.ts';
import { accountOf, password, shopSettings, tokenIn, visitorAt } from './managed-shop.ts';
import { printedLinkIn, ServedShop } from './served-shop.ts';
import { dayMs } from './steps.ts';

type NewDatabase = () => Promise<{ env: Record<string, string>; remove(): Promise<void> }>;

export const cut = { name: 'Cut', minutes: 30, cleanup_minutes: 0, price: 20, barber_ids: null };

/** A served shop with an owner, one service, a mail server, and a clock that starts at noon. */
class SmallShop {
  readonly #cleanup = new AsyncDisposableStack();
  readonly #tokens = new Map<string, string>();
  #offsetMs = Date.parse('2097-01-07T12:00Z') - Date.now();
  #count = 0;
  #env;
  #process;

  async start(newDatabase?: NewDatabase, variables = {}): Promise<void> {
    const database = await newDatabase?.();
    this.#cleanup.defer(() => database?.remove());
    this.databaseUrl = database?.env.DATABASE_URL;
    this.mail = this.#cleanup.adopt(await startMailServer(), (mail) => mail.close());
    this.served = this.#cleanup.use(new ServedShop());

    this.#env = {
      ...database?.env,
      ...variables,
      PORT: `${await freePort()}`,
      PASSWORD_MEMORY_KIB: '8',
      SMTP_URL: this.mail.url,
      HOLDFAST_TRUSTED_PEERS: '127.0.0.1',
      CLOCK_FILE: join(this.served.folder, 'clock'),
      NODE_OPTIONS: `--import=${import.meta.resolve('./month/clock.ts')}`,
    };
    writeFileSync(this.#env.CLOCK_FILE, `${this.#offsetMs}`);
    this.#process = await this.served.serve(this.#env);
    this.gateway = `http://127.0.0.1:${this.#env.PORT}`;
    this.guest = this.#guestAt(this.gateway);

    this.owner = await this.#join('olga', { url: printedLinkIn(this.#process.lines) });
    await this.owner.saveSettings(shopSettings);
    await this.owner.saveService(cut);
  }

  /** Each request comes from another network, so that no test meets the limits of one. */
  #guestAt(url: string) {
    return visitorAt(url, async () => ({ 'x-forwarded-for': `10.0.0.${++this.#count % 256}` }));
  }

  async #join(username: string, link: { url: string }) {
    const { authen } = this.guest;
    const { user_id: id, token } = await authen.join({ ...accountOf(username), token: tokenIn(link) });
    this.#tokens.set(username, token);

    const headers = async () => {
      if (!this.#tokens.has(username))
        this.#tokens.set(username, (await authen.signIn({ username, password })).token);
      return { authorization: `Bearer ${this.#tokens.get(username)}` };
    };
    return { id, username, ...visitorAt(this.gateway, headers) };
  }

  async newBarber(username = `barber${++this.#count}`) {
    const barber = await this.#join(username, await this.owner.authen.invite({}));
    await barber.saveHours({ id: barber.id, hours: allDayWorkingHours });
    return barber;
  }

  nowMs = (): number => Date.now() + this.#offsetMs;
  date = (days = 3): string => new Date(this.nowMs() + days * dayMs).toISOString().slice(0, 10);
  at = (time: string, days = 3): string => `${this.date(days)}T${time}:00.000Z`;

  async pass(ms: number): Promise<void> {
    this.#offsetMs += ms;
    this.#tokens.clear();
    writeFileSync(this.#env.CLOCK_FILE, `${this.#offsetMs}`);
    await this.#process.line(new RegExp(`clock shifted by ${this.#offsetMs}`));
  }

  async restart(whileStopped = async (): Promise<void> => {}): Promise<void> {
    await this.#process.kill();
    await whileStopped();
    this.#process = await this.served.serve(this.#env);
  }

  /** Starts a second copy on the same PostgreSQL database, and returns a guest of it. */
  async startCopy() {
    const { PORT: _, ...env } = this.#env;
    return this.#guestAt((await this.#cleanup.use(new ServedShop()).serve(env)).url);
  }

  stop = (): Promise<void> => this.#cleanup.disposeAsync();
}

/** Starts a shop for the tests of the enclosing suite. */
export function smallShopOn(newDatabase?: NewDatabase, variables = {}): SmallShop {
  const shop = new SmallShop();
  beforeAll(() => shop.start(newDatabase, variables));
  afterAll(shop.stop);
  return shop;
}
