// Correct programs that keep everyday records beside their work, in the notation of `plain-programs.ts`.

const token = 'Token0123456789abcdef';
const signedIn = { headers: { authorization: `Bearer ${token}` } };
const notes = 'CREATE TABLE #notes (id serial); CREATE TABLE #drafts (id serial)';
const writing = (after) => `for (const table of ['#notes', '#drafts'])
  route('POST /' + table, async () => {
    const [{ id }] = await query('INSERT INTO ' + table + ' DEFAULT VALUES RETURNING id');
    ${after};
  });`;

export const noisyPrograms = {
  'hashed sessions, a count of sign-ins and a last-seen time': {
    schema: `${notes}; CREATE TABLE #sessions (#hash bytea, #uses int DEFAULT 0, #seen timestamptz);
      CREATE TABLE #users (#logins int, #seen timestamptz); INSERT INTO #users VALUES (0, NULL)`,
    requests: [
      ['POST /#enter', { reply: { '#pass': token } }],
      ['POST /#notes', signedIn],
    ],
    routes: `route('POST /#enter', async () => {
        const pass = crypto.randomUUID();
        await query('SELECT FROM #users');
        await query('INSERT INTO #sessions VALUES (sha256($1))', pass);
        await query('UPDATE #users SET #logins = #logins + 1');
        await query('UPDATE #users SET #seen = now()');
        return { '#pass': pass };
      });
      middleware.push(async ({ url, headers }) => {
        if (url === '/#enter') return;
        const pass = headers.authorization?.slice(7);
        if (!(await query('SELECT FROM #sessions WHERE #hash = sha256($1)', pass)).length) return 401;
        await query('UPDATE #sessions SET #uses = #uses + 1, #seen = now() WHERE #hash = sha256($1)', pass);
      });
      ${writing('')}`,
  },

  'an audit row that the response waits for': {
    schema: `${notes}; CREATE TABLE #audit (id serial, #what text, #target int);
      SELECT setval('#notes_id_seq', 500)`,
    requests: [['POST /#notes']],
    routes: writing(`await query('INSERT INTO #audit VALUES (DEFAULT, $1, $2)', table + '.added', id)`),
  },

  'a record of errors': {
    faults: ['commit'],
    schema: `${notes}; CREATE TABLE #errors (#message text, #status int)`,
    requests: [['POST /#notes']],
    routes: `route('POST /#notes', () => query('INSERT INTO #notes DEFAULT VALUES').catch(async (error) => {
      await query('INSERT INTO #errors VALUES ($1, 500)', error.message);
      return 500;
    }));`,
  },

  'a counter that two operations share': {
    schema: `${notes}; CREATE TABLE #usage (#route text PRIMARY KEY, #count int)`,
    requests: [['POST /#notes'], ['POST /#drafts']],
    routes: writing(`await query('INSERT INTO #usage AS u VALUES ($1, 1) ' +
      'ON CONFLICT (#route) DO UPDATE SET #count = u.#count + 1', table)`),
  },

  'a count of wrong codes that is taken in advance': {
    schema: `${notes}; CREATE TABLE #tries (#count int); INSERT INTO #tries VALUES (0)`,
    requests: [
      ['POST /#notes', { body: { '#code': 'wrong' }, status: 403 }],
      ['POST /#notes', { body: { '#code': 'right' } }],
      ['POST /#drafts'],
    ],
    routes: `route('POST /#notes', async ({ body }) => {
      if ((await query('SELECT FROM #tries WHERE #count > 100')).length) return 429;
      await query('UPDATE #tries SET #count = #count + 1');
      if (body.#code !== 'right') return 403;
      await query('UPDATE #tries SET #count = #count - 1');
      await query('INSERT INTO #notes DEFAULT VALUES');
    });
    route('POST /#drafts', () => query('INSERT INTO #drafts DEFAULT VALUES'));`,
  },

  'a counter and a row whose failures are ignored': {
    schema: `${notes}; CREATE TABLE #trail (#what text, #at timestamptz);
      CREATE TABLE #usage (#count int); INSERT INTO #usage VALUES (0)`,
    requests: [['POST /#notes']],
    routes: writing(`await query("INSERT INTO #trail VALUES ('seen', now())").catch(() => {});
      await query('UPDATE #usage SET #count = #count + 1').catch(() => {})`),
  },
};
