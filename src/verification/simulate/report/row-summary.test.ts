import { expect, it } from 'vitest';
import { summarizeRow } from './row-summary.ts';

it('shows a short row as it is', () => {
  expect(summarizeRow(['created=<now>', 'cents=30', 'id=1'])).toBe('created=<now> cents=30 id=1');
});

it('shows the identifiers of a wide row first, and cuts it only between cells', () => {
  const texts = Array.from({ length: 20 }, (_, index) => `text${index}="some words"`);
  const summary = summarizeRow([
    'createdAt=<now>',
    ...texts,
    'userId=null',
    'uuid=*',
    'id=7',
    'orderId=1234',
  ]);
  expect(summary).toBe(`id=7 orderId=1234 ${texts.slice(0, 7).join(' ')} …`);
});

it('shortens a long value, so that the cells after it still fit', () => {
  expect(summarizeRow([`body="${'x'.repeat(500)}"`, 'cents=30'])).toMatch(/^body="x+… cents=30$/);
});
