import { expect, it } from 'vitest';
import { CustomerIndex } from './customer-index.ts';

it('treats a stored phone without digits as missing', () => {
  const person = { name: 'Ann', email: null, phone: 'none', number: '' };
  const index = new CustomerIndex((phone) => phone);
  index.add({ id: -1, person });

  expect(index.matching(person).size).toBe(1);
  expect(index.matching({ ...person, phone: '' }).size).toBe(1);
  expect(index.matching({ ...person, email: 'ann@example.com' }).size).toBe(0);
});
