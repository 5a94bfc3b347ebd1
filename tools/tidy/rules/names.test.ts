import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { fileNamingRule } from './names.ts';

describe('names', () => {
  it('reports vague words such as utils in file and folder names', () => {
    const files = {
      'src/foundation/std/helpers.ts': '',
      'src/shared/a.ts': '',
      'src/network/calls/http-utils.test.ts': '',
    };
    expect(lintFindingsForFiles(fileNamingRule, files)).toEqual([
      'src/shared:1 names: "shared" says nothing: name what is in it.',
      'src/foundation/std/helpers.ts:1 names: "helpers" says nothing: name what is in it.',
      'src/network/calls/http-utils.test.ts:1 names: "utils" says nothing: name what is in it.',
    ]);
  });

  it('reports vague words in exported names, including types', () => {
    const text = `
export interface LeaseManager {}
export type BaseStore = string;
export const { stringUtils, a: [impl] } = x;
export function clockHelper() {}
export class Common {}
const a = 1;
export { a as shared };`;
    const found = lintFindingsForFiles(fileNamingRule, { 'src/foundation/std/a.ts': text }).map((finding) =>
      /:(\d+) .*"(\w+)"/.exec(finding),
    );
    expect(found.map((match) => `${match?.[1]} ${match?.[2]}`).sort()).toEqual([
      ...['2 LeaseManager', '3 BaseStore', '4 impl', '4 stringUtils'],
      ...['5 clockHelper', '6 Common', '8 shared'],
    ]);
  });

  it('allows similar words, unexported names, comments and strings', () => {
    const text = `
export const database = 1, baseAddress = 2, base64 = 3, implied = 4, management = 5;
class Manager {}
// export class Helper {}
export const text = 'export class Helper {}';`;
    expect(lintFindingsForFiles(fileNamingRule, { 'src/foundation/std/base64.ts': text })).toEqual([]);
  });
});
