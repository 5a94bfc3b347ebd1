// SQLite does not promise the form of its programs. These tests show whether a new version is read right.
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../foundation/std/index.ts';
import { expandTypePlaceholders } from '../../values/types.ts';
import { firstMistakeIn } from './mistakes.ts';
import { knownOpcodes } from './opcodes.ts';
import { programsOf } from './program.ts';
import { StoredColumns } from './stored-columns.ts';
import { RandomStatements } from './testing/random-statements.ts';
import { timeTestIndexes, timeTestTables } from './testing/schema.ts';
import { valueUsesIn } from './uses.ts';

const seed = Number(process.env.SEED ?? 1);
const count = 400;
const parameters = [new Date('2030-02-01T00:00:00Z'), 1_896_134_400_000];
const replay = `Replay: SEED=${seed} npm test -- ${import.meta.filename}`;

describe.each([
  ['without', []],
  ['with', timeTestIndexes],
])('%s indexes', (_, indexes) => {
  function judge(kind) {
    using native = new DatabaseSync(':memory:');
    native.exec(expandTypePlaceholders([...timeTestTables, ...indexes].join(';'), 'sqlite'));
    const columns = new StoredColumns(native);
    const statements = new RandomStatements(new Prng(seed));

    return Array.from({ length: count }, () => {
      const sql = statements[kind]();
      const [program] = programsOf(native, sql);
      const mistake = firstMistakeIn(valueUsesIn(program, { columns }), parameters, () => undefined);
      return { sql, mistake, opcodes: program.map(({ opcode }) => opcode) };
    });
  }

  it('refuses no correct statement, and knows all its opcodes', () => {
    const judged = judge('correct');
    const opcodes = new Set(judged.flatMap((each) => each.opcodes));

    expect(judged.find(({ mistake }) => mistake !== undefined)?.sql, replay).toBeUndefined();
    expect(opcodes.difference(knownOpcodes), replay).toEqual(new Set());
  });

  // SQLite leaves some of them out of the program, or replaces their column with a constant that it equals.
  it('refuses nine of ten wrong statements', () => {
    const refused = judge('wrong').filter(({ mistake }) => mistake !== undefined);
    expect(refused.length, replay).toBeGreaterThan(0.9 * count);
  });
});

it('judges the rest of a program that has an unknown opcode', () => {
  using native = new DatabaseSync(':memory:');
  native.exec(expandTypePlaceholders(timeTestTables.join(';'), 'sqlite'));
  const context = { columns: new StoredColumns(native) };

  const mistakeWithUnknown = (renamed, sql) => {
    const [program] = programsOf(native, sql);
    const changed = program.map((each) => (each.opcode === renamed ? { ...each, opcode: 'Future' } : each));
    return firstMistakeIn(valueUsesIn(changed, context), parameters, () => undefined);
  };
  const wrong = 'SELECT name FROM users WHERE seen > CURRENT_TIMESTAMP';

  expect(mistakeWithUnknown('ResultRow', wrong)).toBeDefined();
  expect(
    mistakeWithUnknown('Cast', 'SELECT CAST(seen AS TEXT) > CURRENT_TIMESTAMP FROM users'),
  ).toBeUndefined();
});
