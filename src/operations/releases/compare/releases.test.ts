import { describe } from 'vitest';
import { z } from 'zod';
import { defineEvent } from '../../../application/events/index.ts';
import { defineJob } from '../../../application/jobs/index.ts';
import { defineSaga } from '../../../application/transactions/index.ts';
import { compares } from '../testing/compares.ts';

const handle = () => {};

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
      ['narrows a format', { a: z.uuid() }, { a: z.uuidv7() }, /^warning .*"pattern"/],
      [
        'limits the keys of a record',
        { a: z.record(text, text) },
        { a: z.record(text.max(2), text) },
        /^warning .*"propertyNames"/,
      ],
      [
        'limits the type of a file',
        { a: z.file() },
        { a: z.file().mime('image/png') },
        /^warning .*"contentMediaType"/,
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
      [
        'renames an optional field',
        { a: text.optional() },
        { b: text.optional() },
        /^warning .*a .* never present/,
      ],
      ['loses a field with a default', { a: text.default('') }, {}, /^warning .*a .* never present/],
      ['renames a value', { a: z.enum(['x', 'y']) }, { a: z.enum(['x', 'Y']) }, /^warning .* never "y"/],
      [
        'renames a member of a union',
        { a: tagged('x', 'y') },
        { a: tagged('x', 'z') },
        /a.tag .* never "y"/,
      ],
      [
        'loses a field beside a changed constant',
        { v: z.literal(1), a: text },
        { v: z.literal(2) },
        /^breaking .*a may be missing/,
        /never 1/,
      ],
      ['may be null', { a: text }, { a: text.nullable() }, /^breaking .* may be null/],
    ],
  );
});

describe('an operation', () => {
  const posting = (terms) => ({ http: 'POST /a', input: z.object({ a: text }), ...terms });
  const uploading = (types) => posting({ upload: { bytesMax: 9, types } });
  const getting = (a, b) => ({ http: `GET /x/:${a}/:${b}`, input: z.object({ [a]: text, [b]: text }) });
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
      [
        'loses the limit of its form',
        posting({ form: { bytesMax: 9 } }),
        posting({ form: true }),
        /^warning .* from 9/,
      ],
      ['accepts more types', uploading(['image/png']), uploading(['image/*'])],
      ['accepts fewer types', uploading(['image/*']), uploading(['image/png']), /^breaking .* image\/\*/],
      ['begins to limit types', uploading(), uploading(['image/*']), /^breaking .* uploads of/],
      ['renames a path parameter', getting('a', 'b'), getting('c', 'a')],
      ['swaps path parameters', getting('a', 'b'), getting('b', 'a'), /^breaking .* moves/],
      [
        'renames a failure',
        { errors: { no: text } },
        { errors: { never: text } },
        /^warning .* failure no /,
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
  const build = ({ name = 'remind', payload = text, ...options }) => ({
    jobs: { job: { on: defineJob(name, payload, options), handle } },
  });
  compares(build, [
    ['is renamed', {}, { name: 'nudge' }, /^breaking job:shop.remind .* formerName: 'remind'/],
    ['states its former name', {}, { name: 'nudge', formerName: 'remind' }],
    ['changes its payload', {}, { payload: z.boolean() }, /stored payload may be a string/, /new payload/],
    ['begins to keep a result', {}, { result: text, keepMs: 1 }],
    [
      'changes its result',
      { result: text, keepMs: 1 },
      { result: z.int(), keepMs: 1 },
      /^breaking job:shop.remind .*a kept outcome/,
    ],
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
      ['gains a default', paying(), paying({ a: text.default('') })],
      [
        'gains a step',
        paying(),
        paying().waitFor('ok'),
        /^warning step:shop.order.ok .* in flight will skip it/,
      ],
      ['tightens a rule that is not checked again', paying({ a: text }), paying({ a: z.email() })],
      ['gains a required field', paying(), paying({ a: text }), /^breaking saga:shop.order input.a/],
      [
        'has a renamed step',
        paying(),
        saga().step('bill', { run }),
        /step:shop.order.pay .* formerName: 'pay'/,
        /^warning step:shop.order.bill/,
      ],
      ['has a step with a former name', paying(), saga().step('bill', { run, formerName: 'pay' })],
      ['has a step of another kind', paying(), saga().local('pay', { run }), /from step to local/],
      ['loses a compensation', saga().step('pay', { run, compensate: run }), paying(), /its compensation/],
      [
        'has a child that changes',
        parentOf(paying()),
        parentOf(saga().sleep('rest', 1)),
        /step:shop.order.pay/,
        /^warning step:shop.order.rest/,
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
        /^warning step:shop.all.two/,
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
