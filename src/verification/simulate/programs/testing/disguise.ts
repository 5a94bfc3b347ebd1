// Varies a plain program in ways that change nothing about its bug.
import { Prng } from '../../../../foundation/std/index.ts';
import { harDocumentOf, harEntry } from './har.ts';

const vocabularies = {
  german: 'konto betrag zustand bezahlt auftrag lager menge kunde frist beleg platz vorgang'.split(' '),
  misleading: 'log event attempts version sessions audit history errors retries stats token hook'.split(
    ' ',
  ),
};

const server = `
const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
pool.on('connect', (client) => client.on('error', () => {}));
const queryOn = (client) => async (sql, ...values) => (await client.query(sql, values)).rows;
const query = queryOn(pool);
async function transactionIf(isWanted, work) {
  if (!isWanted) return work(query);
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await work(queryOn(client));
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
}
const routes = {};
const route = (name, handle) => (routes[name] = handle);
const middleware = [];
async function serve(request, response) {
  const { method, url, headers } = request;
  const body = JSON.parse((await require('stream/consumers').text(request)) || '{}');
  for (const each of middleware) {
    const status = await each(request, response);
    if (status) return status;
  }
  const handle = routes[method + ' ' + url.replace(/\\d+/, ':id')] ?? (() => 404);
  return handle({ body, headers, id: url.match(/\\d+/)?.[0] });
}
require('http').createServer(async (request, response) => {
  const result = await serve(request, response).catch((error) => (console.error(error), 500));
  if (typeof result === 'number') response.writeHead(result).end();
  else response.end(JSON.stringify(result ?? {}));
}).listen(3000);
`;

const loopPackage = `module.exports = async (work, periodMs) => {
  for (;;) await work().then(() => require('timers/promises').setTimeout(periodMs));
};`;

/** What everyday servers do besides their work. Each is given the program's tables. */
const noises = {
  limiter: () => ({ routes: 'let served = 0; middleware.push(() => ++served > 12 && 429);' }),
  'idle timer': (tables) => ({
    routes: tables
      .map((table) => `setInterval(() => query('DELETE FROM ${table} WHERE false').catch(() => {}), 4000);`)
      .join('\n'),
  }),
  'request log': () => ({
    schema: 'CREATE TABLE #served (id serial, path text, status int, at timestamptz DEFAULT now())',
    routes: `middleware.push(({ url }, response) => void response.on('finish', () =>
      query('INSERT INTO #served (path, status) VALUES ($1, $2)', url, response.statusCode)
        .catch(() => {})));`,
  }),
};

export function drawDisguise(seed) {
  const random = new Prng(seed);
  return {
    seed,
    names: ['random', 'german', 'misleading'][seed % 3],
    hasViews: random.chance(0.5),
    noise: Object.keys(noises).filter(() => random.chance(0.5)),
  };
}

function renamerOf({ names, seed = 0 }) {
  const random = new Prng(seed);
  const unused = [...(vocabularies[names] ?? [])];
  const letter = () => String.fromCharCode(97 + random.below(26));
  const draw = () =>
    unused.length > 0
      ? unused.splice(random.below(unused.length), 1)[0]
      : `q${Array.from({ length: 6 }, letter).join('')}`;

  const chosen = new Map();
  return (name) => {
    if (!chosen.has(name)) chosen.set(name, names ? draw() : name);
    return chosen.get(name);
  };
}

/** Returns the files of a program, among them `main.js`, `schema.sql` and `use.har`. */
export function filesOfProgram(program, isFixed, disguise = {}) {
  const { hasViews = false, noise = [] } = disguise;
  const tables = program.schema.match(/(?<=CREATE TABLE )#\w+/g) ?? [];
  const views = tables.map((table) => ({ schema: `CREATE VIEW all_${table} AS TABLE ${table}` }));
  const parts = [program, ...(hasViews ? views : []), ...noise.map((name) => noises[name](tables))];

  const rename = renamerOf(disguise);
  const named = (text) => text.replace(/#([a-z]+)/g, (_, name) => rename(name));
  const routes = parts.map((part) => part.routes ?? '').join('\n');
  const entries = program.requests.map((request) => ({
    ...harEntry(...request),
    startedDateTime: program.date,
  }));
  return {
    'schema.sql': named(parts.flatMap(({ schema }) => schema ?? []).join(';\n')),
    'main.js': `const FIXED = ${isFixed};${server}${named(routes.replaceAll('@', hasViews ? 'all_#' : '#'))}`,
    'node_modules/loop/index.js': loopPackage,
    'use.har': named(JSON.stringify(harDocumentOf(...entries))),
  };
}
