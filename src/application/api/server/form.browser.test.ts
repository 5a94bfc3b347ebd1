import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { openBrowser } from '../../service/testing/browser/index.ts';
import { defineApi, implement } from '../index.ts';
import { startServices, type TestServices } from '../testing/index.ts';

const input = (type, value) => (name, isFilled) =>
  `<input type="${type}" name="${name}" value="${isFilled ? value : ''}">`;
const box = (attributes) => (name, isFilled) =>
  `<input ${attributes} name="${name}" ${isFilled ? 'checked' : ''}>`;
const select = (attributes, values) => (name, isFilled) => {
  const options = values.map((value) => `<option ${isFilled ? 'selected' : ''}>${value}`);
  return `<select name="${name}" ${attributes}><option>${options.join('')}</select>`;
};
const withHidden = (name, isFilled) =>
  input('hidden', 0)(name, true) + box('type="checkbox" value="1"')(name, isFilled);
const textarea = (name, isFilled) => `<textarea name="${name}">${isFilled ? 'a\nb' : ''}</textarea>`;
const fileText = z.file().transform((file) => file.text());

/** The control, its schema, its value when it is filled, and its value when it is blank. */
const controls = {
  größe: [input('text', 'Zoë & 1+1'), z.string(), 'Zoë & 1+1', ''],
  search: [input('search', 'null'), z.string().nullable(), 'null', ''],
  password: [input('password', ' a '), z.string().min(1).optional(), ' a '],
  tel: [input('tel', '007'), z.string(), '007', ''],
  email: [input('email', 'a@example.com'), z.email().optional(), 'a@example.com'],
  url: [input('url', 'https://example.com'), z.url().nullable(), 'https://example.com', null],
  integer: [input('number', '07'), z.int().optional(), 7],
  number: [input('number', '-.5'), z.number().nullable(), -0.5, null],
  range: [input('range', 3), z.int(), 3, 50],
  color: [input('color', '#ff0000'), z.string(), '#ff0000', '#000000'],
  date: [input('date', '2030-01-02'), z.iso.date().optional(), '2030-01-02'],
  time: [input('time', '09:30'), z.iso.time().optional(), '09:30'],
  local: [
    input('datetime-local', '2030-01-02T09:30'),
    z.iso.datetime({ local: true }).optional(),
    '2030-01-02T09:30',
  ],
  month: [input('month', '2030-01'), z.string(), '2030-01', ''],
  week: [input('week', '2030-W02'), z.string(), '2030-W02', ''],
  checkbox: [box('type="checkbox"'), z.boolean(), true, false],
  paired: [withHidden, z.boolean(), true, false],
  radio: [box('type="radio" value="2"'), z.literal([1, 2]).optional(), 2],
  select: [select('', ['a']), z.enum(['a']).optional(), 'a'],
  multiple: [select('multiple', [1, 2]), z.array(z.int()), [1, 2], []],
  textarea: [textarea, z.string(), 'a\r\nb', ''],
};
const column = (index) =>
  Object.fromEntries(Object.entries(controls).map(([name, row]) => [name, row[index]]));

const Group = z.object({ ...column(1), file: fileText.optional(), files: z.array(fileText) });
const Form = Group.extend({ home: Group, rows: z.array(Group), go: z.object({ x: z.int(), y: z.int() }) });
const Choices = z.object({
  contact: z.union([z.object({ email: z.email().optional() }), z.object({ phone: z.string() })]),
  logo: z.union([z.object({ url: z.string() }), z.object({ photo: fileText })]),
  news: z.preprocess((text) => text === 'on', z.boolean()),
});
const api = defineApi('forms', {
  choose: { http: 'POST /choices', form: true, input: Choices, output: z.any() },
  post: { http: 'POST /form', form: true, input: Form, output: z.any() },
  get: { http: 'GET /form', form: true, input: Form, output: z.any() },
});

let app: TestServices;
let browser: Browser;
let page: Page;
beforeAll(async () => {
  const echo = (form) => form;
  app = await startServices([implement(api, { handlers: { post: echo, get: echo, choose: echo } })]);
  browser = await openBrowser();
  page = await browser.newPage();
});
afterAll(() => Promise.all([browser.close(), app.stop()]));

function groupHtml(pattern, isFilled) {
  const named = (key) => pattern.replace('*', key);
  const file = `<input type="file" class="${isFilled ? 'filled' : ''}"`;
  const html = Object.entries(column(0)).map(([key, control]) => control(named(key), isFilled));
  return `${html.join('')} ${file} name="${named('file')}"> ${file} name="${named('files')}[]" multiple>`;
}

const encodings = ['method="get"', 'method="post"', 'method="post" enctype="multipart/form-data"'];

it.each(
  encodings.flatMap((each) => [
    [each, true],
    [each, false],
  ]),
)('reads every control that Chromium submits with %s (filled: %s)', async (attributes, isFilled) => {
  const groups = ['*', 'home[*]', 'rows[0][*]'].map((pattern) => groupHtml(pattern, isFilled));
  const body = `<form action="/form" ${attributes}><input type="image" name="go" alt="Go">
      ${groups.join('')} ${groupHtml('rows[1].*', !isFilled)}</form>`;
  await page.route('**/page', (route) => route.fulfill({ body, contentType: 'text/html; charset=utf-8' }));
  await page.goto(`${app.address('forms')}/page`);

  const hasFiles = attributes.includes('multipart');
  for (const control of hasFiles ? await page.locator('.filled').all() : []) {
    await control.setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('abc') });
  }
  const [response] = await Promise.all([page.waitForResponse(/\/form/), page.getByAltText('Go').click()]);

  const filled = { ...column(2), ...(hasFiles ? { file: 'abc', files: ['abc'] } : { files: [] }) };
  const blank = { ...column(3), files: [] };
  const [own, other] = isFilled ? [filled, blank] : [blank, filled];
  expect(await response.json()).toEqual({ ...own, home: own, rows: [own, other], go: expect.anything() });
});

it('reads a union by its filled controls, and gives z.preprocess the text of a checkbox', async () => {
  const body = `<form action="/choices" method="post" enctype="multipart/form-data">
      <input name="contact[email]"> <input name="contact[phone]" value="123">
      <input name="logo[url]"> <input name="logo[photo]" type="file">
      <input name="news" type="checkbox" checked> <button>Go</button></form>`;
  await page.route('**/page', (route) => route.fulfill({ body, contentType: 'text/html' }));
  await page.goto(`${app.address('forms')}/page`);

  await page.setInputFiles('[type=file]', {
    name: 'a.txt',
    mimeType: 'text/plain',
    buffer: Buffer.from('abc'),
  });
  const [response] = await Promise.all([page.waitForResponse(/\/choices/), page.click('button')]);
  expect(await response.json()).toEqual({ contact: { phone: '123' }, logo: { photo: 'abc' }, news: true });
});
