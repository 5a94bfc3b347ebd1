import { expect, it } from 'vitest';
import { HeaderNameMatcher, headerFieldCodes } from './index.ts';

const names = new HeaderNameMatcher({
  'x-forwarded-for': headerFieldCodes.firstOwn,
  forwarded: headerFieldCodes.firstOwn + 1,
});
const codeOf = (name: string): number => names.codeOf(`: ${name}:`, 2, name.length + 2);

it('recognises known header names case-insensitively', () => {
  expect(['Host', 'HOST', 'content-length', 'TrAnSfEr-EnCoDiNg'].map(codeOf)).toEqual([
    headerFieldCodes.host,
    headerFieldCodes.host,
    headerFieldCodes.contentLength,
    headerFieldCodes.transferEncoding,
  ]);
  expect(['X-Forwarded-For', 'forwarded'].map(codeOf)).toEqual([
    headerFieldCodes.firstOwn,
    headerFieldCodes.firstOwn + 1,
  ]);
  expect(['Keep-Alive', 'Proxy-Connection', 'Trailer'].map(codeOf)).toEqual(
    Array(3).fill(headerFieldCodes.hop),
  );
});

it('flags a known header name that is spelled with underscores', () => {
  expect(['Content_Length', 'transfer_encoding', 'X_Forwarded-For'].map(codeOf)).toEqual(
    Array(3).fill(headerFieldCodes.lookalike),
  );
});

it('classifies all other header names as ordinary', () => {
  const others = ['Accept', 'Hosts', 'Hos', 'H', 'Content-Lengte', 'Content.Length', 'X-Forwarded-Foo'];
  expect(others.map(codeOf)).toEqual(others.map(() => headerFieldCodes.ordinary));
});
