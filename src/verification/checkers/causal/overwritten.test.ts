import { describe, expect, it } from 'vitest';
import { explainCausalHistoryShorthand } from './testing/told.ts';

describe('explanations of a stale read', () => {
  it('reports read-your-writes when the session overwrote the value itself', () => {
    const story = `
      a: put x 1, put y 2, put x 3, get x 1`;
    expect(explainCausalHistoryShorthand(story)).toEqual([
      'read-your-writes: A session did not see its own write.',
      '  a[0] put x = 1',
      '  a[2] put x = 3   later in the same session',
      '  a[3] get x -> 1  later in the same session',
      'a[3] returned what a[0] wrote, although it depends on a[2], which came after that.',
    ]);
  });

  it('reports monotonic-reads when the session had read the newer value', () => {
    const story = `
      a: put x 1, put x 2
      b: get x 1, get x 2, get x 1`;
    expect(explainCausalHistoryShorthand(story)).toEqual([
      'monotonic-reads: A session read what is older than what it had read before.',
      '  a[0] put x = 1',
      '  a[1] put x = 2   later in the same session',
      '  b[1] get x -> 2  saw that',
      '  b[2] get x -> 1  later in the same session',
      'b[2] returned what a[0] wrote, although it depends on a[1], which came after that.',
    ]);
  });

  it('reports monotonic-writes when the session saw a later write of the writer', () => {
    const story = `
      a: put x 1, put x 2, put y 3
      b: get y 3, get x 1`;
    expect(explainCausalHistoryShorthand(story)).toEqual([
      'monotonic-writes: A write was seen without an earlier write of the same session.',
      '  a[0] put x = 1',
      '  a[1] put x = 2   later in the same session',
      '  a[2] put y = 3   later in the same session',
      '  b[0] get y -> 3  saw that',
      '  b[1] get x -> 1  later in the same session',
      'b[1] returned what a[0] wrote, although it depends on a[1], which came after that.',
    ]);
  });

  it('reports writes-follow-reads when the session saw a write that depends on the newer value', () => {
    const story = `
      a: put x 1, put x 2
      b: get x 2, put y 3
      c: get y 3, get x 1`;
    expect(explainCausalHistoryShorthand(story)).toEqual([
      'writes-follow-reads: A write was seen without what its session had read before.',
      '  a[0] put x = 1',
      '  a[1] put x = 2   later in the same session',
      '  b[0] get x -> 2  saw that',
      '  b[1] put y = 3   later in the same session',
      '  c[0] get y -> 3  saw that',
      '  c[1] get x -> 1  later in the same session',
      'c[1] returned what a[0] wrote, although it depends on a[1], which came after that.',
    ]);
  });

  it('reports causal-order when the dependency passes through several sessions', () => {
    const story = `
      a: put x 1, put x 2, put y 3
      b: get y 3, put z 4
      c: get z 4, get x 1`;
    expect(explainCausalHistoryShorthand(story)).toEqual([
      'causal-order: A read missed a write in its causal past.',
      '  a[0] put x = 1',
      '  a[1] put x = 2   later in the same session',
      '  a[2] put y = 3   later in the same session',
      '  b[0] get y -> 3  saw that',
      '  b[1] put z = 4   later in the same session',
      '  c[0] get z -> 4  saw that',
      '  c[1] get x -> 1  later in the same session',
      'c[1] returned what a[0] wrote, although it depends on a[1], which came after that.',
    ]);
  });

  it('counts an unacknowledged write once it has been read', () => {
    const story = `
      a: put x 1, lose x 2
      b: get x 2, get x 1`;
    expect(explainCausalHistoryShorthand(story)).toEqual([
      'monotonic-reads: A session read what is older than what it had read before.',
      '  a[0] put x = 1',
      '  a[1] put x = 2, response lost  later in the same session',
      '  b[0] get x -> 2                saw that',
      '  b[1] get x -> 1                later in the same session',
      'b[1] returned what a[0] wrote, although it depends on a[1], which came after that.',
    ]);
  });

  it('uses the nearest of several overwriting writes', () => {
    const story = `
      a: put x 1, put x 2, put x 3, put y 4
      b: get x 2, get y 4, get x 1`;
    expect(explainCausalHistoryShorthand(story)).toEqual([
      'monotonic-reads: A session read what is older than what it had read before.',
      '  a[0] put x = 1',
      '  a[1] put x = 2   later in the same session',
      '  b[0] get x -> 2  saw that',
      '  b[2] get x -> 1  later in the same session',
      'b[2] returned what a[0] wrote, although it depends on a[1], which came after that.',
    ]);
  });
});

describe('explanations of a resurrected value', () => {
  it('reports a value read after a delete whose id the store returned', () => {
    const story = `
      a: put x 1, delete x d
      b: absent x d, get x 1`;
    expect(explainCausalHistoryShorthand(story)).toEqual([
      'resurrected-value: A value came back after its delete was seen.',
      '  a[0] put x = 1',
      '  a[1] delete x ("d")                     later in the same session',
      '  b[0] get x -> nothing (deleted by "d")  saw that',
      '  b[1] get x -> 1                         later in the same session',
      'b[1] returned what a[0] wrote, although it depends on a[1], which came after that.',
    ]);
  });

  it('reports a value read after the only delete that the session can have seen', () => {
    const story = `
      a: put x 1, delete x
      b: get x 1, absent x, get x 1`;
    expect(explainCausalHistoryShorthand(story)).toEqual([
      'resurrected-value: A value came back after its delete was seen.',
      '  a[0] put x = 1',
      '  a[1] delete x          later in the same session',
      '  b[1] get x -> nothing  saw that: nothing else explains it',
      '  b[2] get x -> 1        later in the same session',
      'b[2] returned what a[0] wrote, although it depends on a[1], which came after that.',
    ]);
  });
});
