import { sql } from 'kysely';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../../../application/api/index.ts';
import { defineEvent } from '../../../application/events/index.ts';
import { defineJob } from '../../../application/jobs/index.ts';
import { defineSaga } from '../../../application/transactions/index.ts';
import { extractServiceDeclarations } from '../declarations/describe.ts';
import { compareReleases } from './releases.ts';

const handle = () => {};

async function release({ operation = {}, ...options }) {
  const service = implement(defineApi('shop', { op: operation }), { handlers: { op() {} }, ...options });
  return structuredClone({ shop: await extractServiceDeclarations(service) });
}

/** Each row has a title, both releases, and a pattern for each change that is expected. */
function compares(build, rows) {
  it.each(rows)('%s', async (_, before, after, ...expected) => {
    const changes = compareReleases(await release(build(before)), await release(build(after)));
    const lines = changes.map(
      ({ severity, id, problem, remedy }) => `${severity} ${id} ${problem} ${remedy}`,
    );
    expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
  });
}

const text = z.string();
const tree = (leaf) => {
  const node = z.object({ leaf, children: z.lazy(() => z.array(node)) });
  return node;
};
const tagged = (...tags) =>
  z.discriminatedUnion(
    'tag',
    tags.map((tag) => z.object({ tag: z.literal(tag), [tag]: text })),
  );

describe('the input of an operation', () => {
  compares(
    (fields) => ({ operation: { input: z.object(fields) } }),
    [
      ['gains optional fields', {}, { a: text.optional(), b: text.default('') }],
      [
        'becomes more lenient',
        { a: z.int().positive(), b: z.enum(['x']), c: z.email() },
        { a: z.number().min(1).nullable(), b: text.max(1), c: text },
      ],
      ['gains a member of a union', { a: tagged('x', 'y') }, { a: tagged('z', 'y', 'x') }],
      [
        'gains a required field',
        {},
        { a: text },
        /^breaking operation:shop.op input.a may be missing.*default/,
      ],
      ['drops a field', { a: text }, {}, /^warning .* input.a from an old caller is dropped/],
      [
        'forbids a field',
        { a: z.object({ b: text }) },
        { a: z.strictObject({}) },
        /^breaking .*a.b .* refused/,
      ],
      ['tightens a bound', { a: text.max(9) }, { a: text.max(8) }, /^breaking .*"maxLength 8"/],
      ['excludes zero', { a: z.number().min(0) }, { a: z.number().positive() }, /exclusiveMinimum 0/],
      ['demands a format', { a: text }, { a: z.email() }, /"format email"/],
      ['loses a value', { a: z.enum(['x', 'y']) }, { a: z.enum(['x']) }, /may be "y"/],
      ['loses a member of a union', { a: tagged('x', 'y') }, { a: tagged('x') }, /input.a.tag .* "y"/],
      ['changes a recursive type', { a: tree(text) }, { a: tree(z.boolean()) }, /input.a.leaf .* a string/],
      [
        'changes the values of a record',
        { a: z.record(text, text) },
        { a: z.record(text, z.int()) },
        /a\.\*/,
      ],
      ['changes a tuple', { a: z.tuple([text, text]) }, { a: z.tuple([text, z.int()]) }, /a\[1\]/],
    ],
  );
});

describe('the output of an operation', () => {
  compares(
    (fields) => ({ operation: { output: z.array(z.object(fields)) } }),
    [
      ['gains a field and a value', { a: z.enum(['x']) }, { a: z.enum(['x', 'y']), b: text }],
      ['loses a field', { a: text }, {}, /^breaking .* output\[\].a may be missing/],
      ['may be null', { a: text }, { a: text.nullable() }, /^breaking .* may be null/],
    ],
  );
});

describe('an operation', () => {
  const posting = (terms) => ({ http: 'POST /a', input: z.object({ a: text }), ...terms });
  compares(
    (operation) => ({ operation }),
    [
      ['gains an output', {}, { output: text }],
      ['moves', { http: 'GET /a' }, { http: 'GET /b' }, /moves from GET \/a to GET \/b/],
      ['requires a user', { http: 'GET /a' }, { http: 'GET /a', auth: 'required' }, /requires a user/],
      ['admits fewer callers', { callers: ['a', 'b'] }, { callers: ['a'] }, /no longer admits b/],
      ['gains a form', posting(), posting({ form: true })],
      ['loses its form', posting({ form: true }), posting(), /^breaking .* no longer accepts a form/],
      ['accepts a larger form', posting({ form: { bytesMax: 8 } }), posting({ form: { bytesMax: 9 } })],
      [
        'accepts only a smaller upload',
        posting({ upload: { bytesMax: 9 } }),
        posting({ upload: { bytesMax: 8 } }),
        /^breaking .* from 9 to 8/,
      ],
      ['loses its key', { idempotencyKey: 'header' }, {}, /loses its idempotency key/],
      ['is no longer keyed', { idempotent: 'keyed' }, { idempotent: true }, /loses its idempotency key/],
      ['becomes keyed', { idempotent: true }, { idempotent: 'keyed' }],
      ['becomes a stream', { http: 'GET /a', output: text }, { http: 'GET /a', stream: text }, /a stream/],
      [
        'changes a failure',
        { errors: { no: z.object({ a: text }) } },
        { errors: { no: z.object({}) } },
        /errors.no.a/,
      ],
    ],
  );
});

describe('an event', () => {
  const build = ({ fields = {}, name = 'tally', ...consumer }) => {
    const on = defineEvent('shop.sold', z.object(fields));
    return { publishes: [on], consumers: name ? { [name]: { on, handle, ...consumer } } : {} };
  };
  compares(build, [
    ['gains a default', {}, { fields: { a: text.default('') } }],
    ['gains a required field', {}, { fields: { a: text } }, /^breaking event:shop.sold .* stored payload/],
    [
      'loses a field',
      { fields: { a: text } },
      {},
      /^warning .* dropped/,
      /^breaking .* an old instance needs/,
    ],
    [
      'has a renamed consumer',
      {},
      { name: 'count' },
      /^breaking consumer:shop.tally .* formerName: 'tally'/,
    ],
    ['has a consumer with a former name', {}, { name: 'count', formerName: 'tally' }],
    [
      'has a consumer that forgets its former name',
      { name: 'count', formerName: 'tally' },
      { name: 'count' },
      /'tally'/,
    ],
    ['loses its consumer', {}, { name: '' }, /events forget shop shop\/tally/],
    ['is read in more partitions', {}, { partitions: 2 }, /refuse to start/],
  ]);
});

describe('a job', () => {
  const build = ({ name = 'remind', payload = text, formerName }) => ({
    jobs: { job: { on: defineJob(name, payload, { formerName }), handle } },
  });
  compares(build, [
    ['is renamed', {}, { name: 'nudge' }, /^breaking job:shop.remind .* formerName: 'remind'/],
    ['states its former name', {}, { name: 'nudge', formerName: 'remind' }],
    ['changes its payload', {}, { payload: z.boolean() }, /stored payload may be a string/, /new payload/],
  ]);
});

describe('a saga', () => {
  const run = () => {};
  const saga = (fields = {}) => defineSaga('order', z.object(fields));
  const paying = (fields) => saga(fields).step('pay', { run });
  const parentOf = (child) => defineSaga('all').child('one', { saga: child });
  const fanOut = (options) =>
    defineSaga('all').each('one', { saga: paying(), items: () => [], ...options });
  const remote = (options, name = 'pay') => saga().remote(name, { service: 'bank', ...options });
  compares(
    (order) => ({ sagas: { order } }),
    [
      ['gains a step and a default', paying(), paying({ a: text.default('') }).sleep('rest', 1)],
      ['tightens a rule that is not checked again', paying({ a: text }), paying({ a: z.email() })],
      ['gains a required field', paying(), paying({ a: text }), /^breaking saga:shop.order input.a/],
      [
        'has a renamed step',
        paying(),
        saga().step('bill', { run }),
        /step:shop.order.pay .* formerName: 'pay'/,
      ],
      ['has a step with a former name', paying(), saga().step('bill', { run, formerName: 'pay' })],
      ['has a step of another kind', paying(), saga().local('pay', { run }), /from step to local/],
      ['loses a compensation', saga().step('pay', { run, compensate: run }), paying(), /its compensation/],
      [
        'has a child that changes',
        parentOf(paying()),
        parentOf(saga().sleep('rest', 1)),
        /step:shop.order.pay/,
      ],
      [
        'repeats a child',
        parentOf(paying()),
        defineSaga('all').repeat('one', { saga: paying(), until: run }),
      ],
      ['runs more children at once', fanOut(), fanOut({ concurrency: 20 })],
      ['runs one child in place of many', fanOut(), parentOf(paying()), /^breaking .* from each to child/],
      [
        'begins to collect failures',
        fanOut(),
        fanOut({ collectFailures: true }),
        /^breaking .* collectFailures/,
      ],
      [
        'runs another saga as its children',
        fanOut(),
        fanOut({ saga: defineSaga('other').sleep('rest', 1) }).child('two', { saga: paying() }),
        /^breaking step:shop.all.one It runs other in place of order/,
      ],
      ['has a remote step with a former name', remote(), remote({ formerName: 'pay' }, 'bill')],
      [
        'calls another participant',
        remote(),
        remote({ service: 'cards' }),
        /cards.pay in place of bank.pay/,
      ],
    ],
  );

  compares(
    (actions) => ({ actions: () => actions }),
    [['loses an action of a participant', { pay: { run } }, {}, /^breaking action:shop.pay/]],
  );
});

describe('migrations', () => {
  const first = `CREATE TABLE "notes" (id {id}, text VARCHAR(9) NOT NULL DEFAULT 'a, b; c', n INTEGER)`;
  const rebuild = (columns) => [
    `CREATE TABLE copy (${columns})`,
    'DROP TABLE notes',
    'ALTER TABLE copy RENAME TO notes',
  ];
  const alter = (action) => [first, `ALTER TABLE notes ${action}`];
  compares(
    (migrations) => ({ database: { migrations } }),
    [
      [
        'drop a column that is named in brackets',
        [first],
        alter('DROP COLUMN [n]'),
        /column:shop.notes.n .*dropped/,
      ],
      [
        'add a required column with a condition and a foreign key',
        [first],
        alter('ADD a INT CHECK (a > 0) NOT NULL REFERENCES other (a) ON DELETE SET DEFAULT'),
        /^breaking column:shop.notes.a It needs a value/,
      ],
      [
        'only add',
        [first],
        [
          ...alter('ADD COLUMN a TEXT, ADD b INT NOT NULL DEFAULT 0'),
          'CREATE TABLE t (a INT NOT NULL UNIQUE)',
        ],
      ],
      ['change their layout', [first], [`-- Notes\n${first};`]],
      ['widen types', [first], alter('ALTER n TYPE BIGINT, ALTER COLUMN text TYPE TEXT')],
      [
        'rebuild a table as it was',
        [first],
        [first, rebuild("id {id}, text TEXT NOT NULL DEFAULT '', n INTEGER")],
      ],
      [
        'are edited',
        [first],
        [first.replace('9', '8')],
        /^breaking migration:shop.1 It is edited.*replaces/,
      ],
      ['are reordered', [first], ['SELECT 1', first], /moves to position 2/],
      ['are removed', [first], [], /It is removed/],
      [
        'rename a column',
        [first],
        alter('RENAME COLUMN n TO m'),
        /^breaking column:shop.notes.n .* renamed/,
      ],
      ['quote names with backticks', [first], [first, 'ALTER TABLE `notes` DROP COLUMN `n`'], /notes.n/],
      ['rename a table', [first], alter('RENAME TO memos'), /^breaking table:shop.notes/],
      [
        'lose a column in a rebuild',
        [first],
        [first, rebuild('id {id}, text TEXT')],
        /column:shop.notes.n/,
      ],
      ['add a required column', [first], alter('ADD a TEXT NOT NULL'), /notes.a It needs a value/],
      ['forbid NULL', [first], alter('ALTER COLUMN n SET NOT NULL'), /notes.n It needs a value/],
      ['drop a default', [first], alter('ALTER COLUMN text DROP DEFAULT'), /notes.text It needs a value/],
      ['change a type', [first], alter('ALTER n TYPE NUMERIC(9, 2) USING n'), /to numeric \(9, 2\) under/],
      [
        'add a unique index',
        [first],
        [first, 'CREATE UNIQUE INDEX i ON notes (n)'],
        /^warning .*"unique \(n\)"/,
      ],
      ['are marked as breaking', [first], [first, { up: 'SELECT 1', breaking: true }], /no rollback/],
      [
        'drop a column in a function',
        [first],
        [first, (tx) => tx.schema.alterTable('notes').dropColumn('n').execute()],
        /notes.n/,
      ],
      [
        'edit a function',
        [(tx) => sql`SELECT 1`.execute(tx)],
        [(tx) => sql`SELECT 2`.execute(tx)],
        /other statements/,
      ],
      [
        'have a function that needs rows',
        [],
        [(tx) => tx.selectFrom('a').selectAll().executeTakeFirstOrThrow()],
        /^warning/,
      ],
    ],
  );
});

describe('a NUMERIC column', () => {
  const created = 'CREATE TABLE prices (amount NUMERIC(9, 2))';
  const changed = /^breaking column:shop.prices.amount Its type changes/;
  compares(
    (types) => {
      const changes = types.map((type) => `ALTER TABLE prices ALTER amount SET DATA TYPE ${type}`);
      return { database: { migrations: [created, ...changes] } };
    },
    [
      ['gains precision', [], ['numeric(12,2)']],
      ['gains precision as a DECIMAL without a scale', ['NUMERIC(9, 0)'], ['NUMERIC(9, 0)', 'DECIMAL(12)']],
      ['loses precision', [], ['NUMERIC(8, 2)'], changed],
      ['changes its scale', [], ['NUMERIC(12, 4)'], changed],
      ['loses its scale', [], ['NUMERIC'], changed],
    ],
  );
});

describe('a DO block', () => {
  const created = 'CREATE TABLE notes (id INT, n INT)';
  const dropped = /^breaking column:shop.notes.n .*dropped/;
  const unchecked = /^warning migration:shop.2 A DO block .* not checked/;
  compares(
    (blocks) => ({ database: { migrations: [created, ...blocks] } }),
    [
      [
        'adds a foreign key as drizzle-kit does',
        [],
        [
          `DO $$ BEGIN
            ALTER TABLE "notes" ADD CONSTRAINT "fk" FOREIGN KEY ("n") REFERENCES "public"."users"("id");
          EXCEPTION
            WHEN duplicate_object THEN null;
          END $$;`,
        ],
        /^warning table:shop.notes The new constraint "foreign key \(n\)/,
      ],
      [
        'drops a column under a condition',
        [],
        ['DO $x$ DECLARE a INT; BEGIN IF a > 0 THEN ALTER TABLE notes DROP n; END IF; END $x$'],
        dropped,
      ],
      ['precedes a statement', [], ['DO $$ BEGIN NULL; END $$; ALTER TABLE notes DROP n'], dropped],
      ['mentions a statement', [], ["DO $$ BEGIN RAISE NOTICE 'then drop table notes'; END $$"]],
      [
        'creates a trigger',
        [],
        [
          'DO LANGUAGE plpgsql $$ BEGIN CREATE TRIGGER t AFTER INSERT ON notes EXECUTE FUNCTION f(); END $$',
        ],
      ],
      ['builds a statement', [], ["DO $$ BEGIN EXECUTE 'DROP TABLE ' || 'notes'; END $$"], unchecked],
      ['is in another language', [], ['DO $$ pass $$ LANGUAGE plpython3u'], unchecked],
      ['is in single quotes', [], ["DO 'BEGIN DROP TABLE notes; END'"], unchecked],
    ],
  );
});
