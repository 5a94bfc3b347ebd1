import { expect, it } from 'vitest';
import type { Prng } from '../../foundation/std/index.ts';
import { forEachSeed } from '../../foundation/std/testing/index.ts';
import { HeaderNameMatcher, HttpHeadParser, headerFieldCodes, limits } from './index.ts';
import { type HttpParseTestOptions, parseHttpChunks } from './testing/messages.ts';
import { fuzzedHttpMessages } from './testing/mutated.ts';
import { expectSameParseResult } from './testing/splits.ts';

function randomPieces(prng: Prng, bytes: Buffer): Buffer[] {
  const pieces: Buffer[] = [];
  const lengthMax = 1 + prng.below(60);
  for (let at = 0; at < bytes.length;) {
    const end = at + 1 + prng.below(lengthMax);
    pieces.push(bytes.subarray(at, end));
    at = end;
  }
  return pieces;
}

it.each([
  ['requests', {}],
  [
    'requests',
    { limits: { headBytesMax: 90, fieldsMax: 3, trailerBytesMax: 12, chunkExtensionBytesMax: 3 } },
  ],
  ['answers', { answersTo: ['GET'] }],
] as ['requests' | 'answers', HttpParseTestOptions][])(
  'parses %s with %j in any split',
  (kind, options) => {
    let whole = 0;
    let refused = 0;
    forEachSeed(2_000, (prng) => {
      const bytes = Buffer.from(fuzzedHttpMessages(prng, kind), 'latin1');
      const outcome = parseHttpChunks([bytes], options);
      if (outcome.isBetween) whole++;
      if (outcome.problem !== undefined) refused++;
      for (let n = 0; n < 4; n++) {
        const pieces = randomPieces(prng, bytes);
        expectSameParseResult(
          outcome,
          parseHttpChunks(pieces, options),
          JSON.stringify(pieces.map(String)),
        );
      }
    });
    // The test is meaningful only if both valid and rejected inputs are frequent.
    if (process.env.HOLDFAST_SEED === undefined) expect(Math.min(whole, refused)).toBeGreaterThan(100);
  },
);

it('forwarded header lines parse to the original headers minus the dropped ones', () => {
  const dropped = new Uint8Array(32);
  for (const code of [
    headerFieldCodes.lookalike,
    headerFieldCodes.connection,
    headerFieldCodes.hop,
    headerFieldCodes.te,
  ])
    dropped[code] = 1;
  const names = new HeaderNameMatcher();
  forEachSeed(2_000, (prng) => {
    const text = fuzzedHttpMessages(prng, 'requests');
    const head = new HttpHeadParser(names, limits, 'request');
    if (head.take(Buffer.from(text, 'latin1'), 0) < 0) return;
    const fieldsOf = ({ fieldCount }: HttpHeadParser, reader: HttpHeadParser): string[] =>
      Array.from({ length: fieldCount }, (_, at) => `${reader.nameAt(at)}: ${reader.valueAt(at)}`);
    const kept = fieldsOf(head, head).filter((_, at) => dropped[head.codeAt(at)] === 0);
    const passed = new HttpHeadParser(names, limits, 'request');
    const passedText = `GET / HTTP/1.1\r\n${head.linesWithout(dropped)}\r\n`;
    expect(passed.take(Buffer.from(passedText, 'latin1'), 0)).toBe(passedText.length);
    expect(fieldsOf(passed, passed)).toEqual(kept);
  });
});
