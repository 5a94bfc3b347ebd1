import { barriersOf } from 'holdfast/service/testing/browser';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import type { DemoUser } from '../demo/guest.ts';

/** How long a test waits for something to appear. The first load of a page on a busy machine is slow. */
const pageMs = 60_000;

/** A user with a separate browser context on the barbershop's page. */
export class BrowserUser {
  readonly context: BrowserContext;
  readonly page: Page;
  /** The page's errors and content security policy violations. */
  readonly complaints: string[] = [];
  /** The gateway's URL, such as `http://127.0.0.1:8000`. */
  readonly #gateway: string;

  static async come(
    gateway: string,
    browser: Browser,
    width = 1280,
    locale = 'en-US',
  ): Promise<BrowserUser> {
    const context = await browser.newContext({ viewport: { width, height: 740 }, locale });
    context.setDefaultTimeout(pageMs);
    return new BrowserUser(gateway, context, await context.newPage());
  }

  private constructor(gateway: string, context: BrowserContext, page: Page) {
    this.#gateway = gateway;
    this.context = context;
    this.page = page;
    page.on('pageerror', (error) => this.complaints.push(String(error)));
    page.on('console', (message) => {
      // The browser also logs network failures, which are expected here.
      if (message.type() !== 'error' || /net::|status of 503/.test(message.text())) return;
      // A page without a session asks whether the browser has the cookie.
      if (message.location().url.endsWith('/device/token') && message.text().includes('401')) return;
      this.complaints.push(message.text());
    });
  }

  /** Opens a route of the page, such as `/chats`. */
  async open(path: string): Promise<void> {
    await this.page.goto(`${this.#gateway}/barbershop${path}`);
    await this.page.getByRole('heading', { level: 1 }).waitFor();
  }

  async signIn({ username, password }: Pick<DemoUser, 'username' | 'password'>, path = '/'): Promise<void> {
    await this.open(path);
    await this.page.getByLabel('Username').fill(username);
    await this.page.getByLabel('Password').fill(password);
    await this.page.keyboard.press('Enter');
    await this.page.getByRole('link', { name: 'Account' }).waitFor();
  }

  /** Returns the page's accessibility violations (WCAG 2.2 AA) and their locations. */
  barriers(colorScheme: 'light' | 'dark'): Promise<string[]> {
    return barriersOf(this.page, colorScheme);
  }

  async openChat(name: string): Promise<void> {
    await this.page.getByRole('link', { name: /^Chats/ }).click();
    await this.page.getByRole('link', { name }).click();
    await this.page.getByLabel(/^Message to/).waitFor();
  }

  async say(text: string): Promise<void> {
    await this.page.getByLabel(/^Message to/).fill(text);
    await this.page.keyboard.press('Enter');
  }

  /** Returns the displayed messages, from top to bottom. */
  said(): Promise<string[]> {
    return this.page.locator('.message').allInnerTexts();
  }
}
