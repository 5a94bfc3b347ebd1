// Small programs on `pg`, each with one bug that `FIXED` corrects. A name is written `#name`, so that a
// disguise can replace it, and a table that may be read through a view is written `@name`.

/** The correction takes a row up again once its claim is four hours old. */
const workerWithClaim = (periodMs) => ({
  check: 'crash',
  schema: 'CREATE TABLE #tasks (id serial, #state text, #since timestamptz)',
  requests: [['POST /#tasks']],
  routes: `route('POST /#tasks', () => query("INSERT INTO #tasks (#state) VALUES ('#fresh')"));
    async function work() {
      const stale = FIXED ? " OR #state = '#busy' AND #since < now() - interval '4 hours'" : '';
      const claim = "UPDATE #tasks SET #state = '#busy', #since = now() WHERE #state = '#fresh'" + stale;
      for (const { id } of await query(claim + ' RETURNING id'))
        await query("UPDATE #tasks SET #state = '#done' WHERE id = $1", id);
    }
    setInterval(() => work().catch(() => {}), ${periodMs});`,
});

/** A parcel can be recalled while `condition` holds, and is dispatched once it has waited for `age`. */
const workerWithRecall = (schedule, { age = '0 min', condition = "#state = '#fresh'" } = {}) => ({
  check: 'race',
  schema: 'CREATE TABLE #parcels (id serial, #state text, #since timestamptz DEFAULT now())',
  requests: [['POST /#parcels', { reply: { id: 57 } }], ['POST /#parcels/57/#recall']],
  routes: `route('POST /#parcels', async () =>
      (await query("INSERT INTO #parcels (#state) VALUES ('#fresh') RETURNING id"))[0]);
    route('POST /#parcels/:id/#recall', async ({ id }) => {
      const recall = "UPDATE #parcels SET #state = '#back' WHERE id = $1 AND ${condition} RETURNING id";
      return (await query(recall, id))[0] ?? 409;
    });
    async function dispatch() {
      const due = "#state = '#fresh' AND #since < now() - interval '${age}'";
      for (const { id } of await query('SELECT id FROM @parcels WHERE ' + due))
        await query("UPDATE #parcels SET #state = '#gone' WHERE id = $1 AND " + (FIXED ? due : true), id);
    }
    const work = () => dispatch().catch(() => {});
    ${schedule};`,
});

export const plainPrograms = {
  'double spend': {
    check: 'race',
    schema: 'CREATE TABLE #cards (id int PRIMARY KEY, #cents int); INSERT INTO #cards VALUES (1, 50)',
    requests: [['POST /#pay']],
    // The correction is a compare-and-set, whose loser is refused although a serial order would serve it.
    routes: `route('POST /#pay', async () => {
      const [card] = await query('SELECT #cents AS n FROM @cards');
      if (card.n < 20) return 409;
      const guard = FIXED ? ' WHERE #cents = ' + card.n : '';
      const changed = await query('UPDATE #cards SET #cents = $1' + guard + ' RETURNING id', card.n - 20);
      return changed.length ? {} : 409;
    });`,
  },

  'lost total': {
    check: 'crash',
    schema: `CREATE TABLE #tickets (id serial PRIMARY KEY);
      CREATE TABLE #totals (#sold int); INSERT INTO #totals VALUES (0)`,
    requests: [['POST /#enter']],
    routes: `route('POST /#enter', () => transactionIf(FIXED, async (query) => {
      await query('INSERT INTO #tickets DEFAULT VALUES');
      await query('UPDATE #totals SET #sold = #sold + 1');
    }));`,
  },

  'lost shipment': {
    check: 'crash',
    schema: `CREATE TABLE #orders (id int PRIMARY KEY, #state text); INSERT INTO #orders VALUES (1, '#fresh');
      CREATE TABLE #shipments (#parcel int)`,
    requests: [['POST /#ship']],
    routes: `route('POST /#ship', () => transactionIf(FIXED, async (query) => {
      const [order] = await query("UPDATE #orders SET #state = '#paid' WHERE #state = '#fresh' RETURNING id");
      if (!order) return 409;
      await query('INSERT INTO #shipments VALUES ($1)', order.id);
    }));`,
  },

  'write skew': {
    check: 'race',
    schema: 'CREATE TABLE #bookings (#room int UNIQUE); CREATE TABLE #closures (#room int UNIQUE)',
    requests: [['POST /#book'], ['POST /#shut', { status: 409 }]],
    routes: `const addUnless = (table, other) => () => transactionIf(true, async (query) => {
        if (FIXED) await query('SELECT pg_advisory_xact_lock(1)');
        if ((await query('SELECT FROM ' + other)).length) return 409;
        await query('INSERT INTO ' + table + ' VALUES (1) ON CONFLICT DO NOTHING');
      });
      route('POST /#book', addUnless('#bookings', '@closures'));
      route('POST /#shut', addUnless('#closures', '@bookings'));`,
  },

  'write skew behind procedures': {
    check: 'race',
    schema: `CREATE TABLE #bookings (#room int UNIQUE); CREATE TABLE #closures (#room int UNIQUE);
      CREATE PROCEDURE count_rows(name text, INOUT n int) LANGUAGE plpgsql
        AS $$ BEGIN EXECUTE 'SELECT count(*) FROM ' || name INTO n; END $$`,
    requests: [['POST /#book'], ['POST /#shut', { status: 409 }]],
    routes: `const addUnless = (table, other) => () => transactionIf(FIXED, async (query) => {
        if (FIXED) await query('SELECT pg_advisory_xact_lock(1)');
        if ((await query('CALL count_rows($1, 0)', other))[0].n) return 409;
        await query('INSERT INTO ' + table + ' VALUES (1) ON CONFLICT DO NOTHING');
      });
      route('POST /#book', addUnless('#bookings', '@closures'));
      route('POST /#shut', addUnless('#closures', '@bookings'));`,
  },

  'invoice numbers': {
    check: 'race',
    schema: 'CREATE TABLE #orders (id serial PRIMARY KEY, #invoice int)',
    requests: [['POST /#orders', { reply: { id: 57 } }], ['POST /#orders/57/#confirm']],
    routes: `route('POST /#orders', async () =>
        (await query('INSERT INTO #orders DEFAULT VALUES RETURNING id'))[0]);
      route('POST /#orders/:id/#confirm', ({ id }) => transactionIf(true, async (query) => {
        if (FIXED) await query('SELECT pg_advisory_xact_lock(1)');
        const [{ n }] = await query('SELECT coalesce(max(#invoice), 0) + 1 AS n FROM @orders');
        const numbering = 'UPDATE #orders SET #invoice = $2 WHERE id = $1 AND #invoice IS NULL RETURNING id';
        return (await query(numbering, id, n)).length ? {} : 409;
      }));`,
  },

  'last place for two users': {
    check: 'race',
    schema: `CREATE TABLE #people (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), #email text UNIQUE);
      CREATE TABLE #places (#guest uuid PRIMARY KEY)`,
    requests: [
      [
        'POST /#people',
        { body: { '#email': 'ada@example.com' }, reply: { token: 'Token0123456789abcdef' } },
      ],
      ['POST /#attend', { headers: { authorization: 'Bearer Token0123456789abcdef' } }],
    ],
    routes: `route('POST /#people', async ({ body }) => {
        const adding =
          'INSERT INTO #people (#email) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id AS token';
        return (await query(adding, body.#email))[0] ?? 409;
      });
      route('POST /#attend', ({ headers }) => transactionIf(true, async (query) => {
        if (FIXED) await query('LOCK #places');
        if ((await query('SELECT FROM @places')).length) return 409;
        const adding = 'INSERT INTO #places VALUES ($1) ON CONFLICT DO NOTHING RETURNING 1';
        return (await query(adding, headers.authorization.slice(7))).length ? {} : 409;
      }));`,
  },

  'last of two admins': {
    check: 'race',
    schema: `CREATE TABLE #members (id int PRIMARY KEY, #admin boolean);
      INSERT INTO #members VALUES (1, true), (2, true)`,
    requests: [['POST /#members/2/#demote']],
    routes: `route('POST /#members/:id/#demote', ({ id }) => transactionIf(true, async (query) => {
      if (FIXED) await query('LOCK #members');
      if (!(await query('SELECT FROM @members WHERE #admin AND id <> $1', id)).length) return 409;
      await query('UPDATE #members SET #admin = false WHERE id = $1', id);
    }));`,
  },

  'operations that were recorded on different rows': {
    check: 'race',
    schema: `CREATE TABLE #seats (id int PRIMARY KEY, #owner boolean, #gone boolean);
      INSERT INTO #seats VALUES (1, false, false), (5, false, false)`,
    requests: [['POST /#seats/1/#promote'], ['POST /#seats/5/#leave']],
    routes: `route('POST /#seats/:id/#promote', ({ id }) =>
        query('UPDATE #seats SET #owner = true WHERE id = $1 AND NOT #gone', id));
      route('POST /#seats/:id/#leave', async ({ id }) => {
        if ((await query('SELECT FROM @seats WHERE id = $1 AND #owner', id)).length) return;
        await query('UPDATE #seats SET #gone = true WHERE id = $1' + (FIXED ? ' AND NOT #owner' : ''), id);
      });`,
  },

  'claim that a poller abandons': workerWithClaim(2_000),
  'claim that a timer abandons': workerWithClaim(600_000),

  'recall that a poller overwrites': workerWithRecall('setInterval(work, 3000)', { condition: true }),
  'recall that a timer overwrites': workerWithRecall('setInterval(work, 90000)'),
  'recall that a loop in a package overwrites later': workerWithRecall("require('loop')(work, 3000)", {
    age: '10 min',
  }),

  'timer that pays twice after a crash': {
    check: 'crash',
    schema: 'CREATE TABLE #claims (id serial, #done boolean); CREATE TABLE #credits (#cents int)',
    requests: [['POST /#claims']],
    routes: `route('POST /#claims', () => query('INSERT INTO #claims (#done) VALUES (false)'));
      setInterval(() => transactionIf(FIXED, async (query) => {
        for (const { id } of await query('SELECT id FROM #claims WHERE NOT #done FOR UPDATE')) {
          await query('INSERT INTO #credits VALUES (500)');
          await query('UPDATE #claims SET #done = true WHERE id = $1', id);
        }
      }).catch(() => {}), 90000);`,
  },

  'job that pays twice when it is taken over': {
    check: 'crash',
    schema: `CREATE TABLE #tasks (id serial, #due timestamptz DEFAULT now());
      CREATE TABLE #purse (#cents int); INSERT INTO #purse VALUES (0)`,
    requests: [['POST /#tasks']],
    routes: `route('POST /#tasks', () => query('INSERT INTO #tasks DEFAULT VALUES'));
      async function work() {
        const claim = "UPDATE #tasks SET #due = now() + interval '15 min' WHERE #due <= now() RETURNING id";
        for (const { id } of await query(claim)) await transactionIf(FIXED, async (query) => {
          await query('UPDATE #purse SET #cents = #cents + 500');
          await query('DELETE FROM #tasks WHERE id = $1', id);
        });
      }
      setInterval(() => work().catch(() => {}), 3000);`,
  },

  'session that outlives its sign-out': {
    check: 'race',
    schema: 'CREATE TABLE #sessions (#pass text PRIMARY KEY, #theme int)',
    requests: [
      ['POST /#enter', { reply: { token: 'Token0123456789abcdef' } }],
      ['POST /#theme', { headers: { authorization: 'Token0123456789abcdef' } }],
      ['POST /#leave', { headers: { authorization: 'Token0123456789abcdef' } }],
    ],
    routes: `route('POST /#enter', async () =>
        (await query('INSERT INTO #sessions VALUES (gen_random_uuid()) RETURNING #pass AS token'))[0]);
      route('POST /#leave', ({ headers }) =>
        query('DELETE FROM #sessions WHERE #pass = $1', headers.authorization));
      route('POST /#theme', async ({ headers: { authorization } }) => {
        if (!(await query('SELECT FROM @sessions WHERE #pass = $1', authorization)).length) return 401;
        const save = 'INSERT INTO #sessions VALUES ($1, 7) ON CONFLICT (#pass) DO UPDATE SET #theme = 7';
        await query(FIXED ? 'UPDATE #sessions SET #theme = 7 WHERE #pass = $1' : save, authorization);
      });`,
  },

  quota: {
    check: 'race',
    schema: 'CREATE TABLE #projects (id serial PRIMARY KEY)',
    requests: [['POST /#projects']],
    routes: `route('POST /#projects', () => transactionIf(true, async (query) => {
      if (FIXED) await query('LOCK #projects');
      if ((await query('SELECT FROM @projects')).length >= 4) return 403;
      await query('INSERT INTO #projects DEFAULT VALUES');
    }));`,
  },

  'opposite transfers': {
    check: 'error',
    schema: `CREATE TABLE #accounts (id text PRIMARY KEY, #cents int);
      INSERT INTO #accounts VALUES ('a', 100), ('b', 100)`,
    requests: [['POST /#transfers', { body: { '#payer': 'a', '#payee': 'b' } }]],
    routes: `route('POST /#transfers', ({ body }) => transactionIf(true, async (query) => {
      const changes = [[body.#payer, -10], [body.#payee, 10]];
      for (const change of FIXED ? changes.sort() : changes)
        await query('UPDATE #accounts SET #cents = #cents + $2 WHERE id = $1', ...change);
    }));`,
  },

  'deadlock through a foreign key': {
    check: 'error',
    schema: `CREATE TABLE #posts (id int PRIMARY KEY, #likes int); INSERT INTO #posts VALUES (1, 0);
      CREATE TABLE #votes (#post int REFERENCES #posts)`,
    requests: [['POST /#vote']],
    routes: `route('POST /#vote', () => transactionIf(true, async (query) => {
      await query('INSERT INTO #votes VALUES (1)');
      const lock = FIXED ? 'FOR NO KEY UPDATE' : 'FOR UPDATE';
      const [{ n }] = await query('SELECT #likes AS n FROM #posts ' + lock);
      await query('UPDATE #posts SET #likes = $1', n + 1);
    }));`,
  },

  'deadlock with a cascade': {
    check: 'error',
    schema: `CREATE TABLE #carts (id int PRIMARY KEY, #cents int); INSERT INTO #carts VALUES (1, 0);
      CREATE TABLE #items (#cart int REFERENCES #carts ON DELETE CASCADE, #units int);
      INSERT INTO #items VALUES (1, 0)`,
    requests: [['POST /#more'], ['POST /#abandon']],
    routes: `route('POST /#more', () => transactionIf(true, async (query) => {
        const updates = ['UPDATE #items SET #units = #units + 1', 'UPDATE #carts SET #cents = #cents + 5'];
        for (const update of FIXED ? updates.reverse() : updates) await query(update);
      }));
      route('POST /#abandon', () => query('DELETE FROM #carts'));`,
  },

  'hold that expires': {
    check: 'race',
    schema: `CREATE TABLE #seats (id int PRIMARY KEY, #holder text, #ends timestamptz, #sold boolean);
      INSERT INTO #seats VALUES (1, NULL, NULL, false); CREATE TABLE #tickets (#holder text)`,
    requests: [
      ['POST /#reserve', { body: { '#holder': 'ada' } }],
      ['POST /#buy', { body: { '#holder': 'ada' } }],
    ],
    routes: `route('POST /#reserve', async ({ body }) => {
        const taken = await query("UPDATE #seats SET #holder = $1, #ends = now() + interval '2 s' " +
          'WHERE NOT #sold AND (#ends IS NULL OR #ends < now()) RETURNING id', body.#holder);
        return taken.length ? {} : 409;
      });
      route('POST /#buy', ({ body }) => transactionIf(true, async (query) => {
        const check =
          'SELECT FROM @seats WHERE #holder = $1 AND #ends > now()' + (FIXED ? ' FOR UPDATE' : '');
        if (!(await query(check, body.#holder)).length) return 409;
        if (!(await query('UPDATE #seats SET #sold = true WHERE NOT #sold RETURNING id')).length) return 409;
        await query('INSERT INTO #tickets VALUES ($1)', body.#holder);
      }));`,
  },

  'poller without a claim': {
    check: 'stall',
    schema: 'CREATE TABLE #tasks (id serial, #done boolean); CREATE TABLE #credits (#cents int)',
    requests: [['POST /#tasks']],
    routes: `route('POST /#tasks', () => query('INSERT INTO #tasks (#done) VALUES (false)'));
      setInterval(() => transactionIf(true, async (query) => {
        const claim = FIXED ? ' FOR UPDATE SKIP LOCKED' : '';
        for (const { id } of await query('SELECT id FROM @tasks WHERE NOT #done' + claim)) {
          await query('INSERT INTO #credits VALUES (500)');
          await query('UPDATE #tasks SET #done = true WHERE id = $1', id);
        }
      }).catch(() => {}), 2000);`,
  },

  'writes in a function and a trigger': {
    check: 'crash',
    schema: `CREATE TABLE #sales (id serial);
      CREATE TABLE #stock (#units int); INSERT INTO #stock VALUES (90);
      CREATE TABLE #picks (id serial);
      CREATE FUNCTION sell() RETURNS void LANGUAGE sql AS 'INSERT INTO #sales DEFAULT VALUES';
      CREATE FUNCTION pick() RETURNS void LANGUAGE sql AS 'INSERT INTO #picks DEFAULT VALUES';
      CREATE FUNCTION take() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN UPDATE #stock SET #units = #units - 1; RETURN NULL; END';
      CREATE TRIGGER take AFTER INSERT ON #picks EXECUTE FUNCTION take()`,
    requests: [['POST /#sales']],
    routes: `route('POST /#sales', () => transactionIf(FIXED, async (query) => {
      await query('SELECT sell()');
      await query('SELECT pick()');
    }));`,
  },
};
