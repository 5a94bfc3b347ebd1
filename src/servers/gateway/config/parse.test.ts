import { describe, expect, it } from 'vitest';
import { parseGatewayConfig } from './parse.ts';

const parse = (text: string) => parseGatewayConfig(text, 'g.json');

/** Returns the problems of a config text, as a terminal shows them. */
function linesOf(text: string): string[] {
  try {
    parse(text);
    return [];
  } catch (error) {
    expect(error).toMatchObject({ code: 'invalid_argument' });
    return (error as Error).message.split('\n');
  }
}

describe('parseGatewayConfig', () => {
  it('accepts an object or a bare list of routes', () => {
    const routes = [{ prefix: '/echo-a', service: 'echo-a' }];
    expect(parse(JSON.stringify(routes))).toEqual({ routes });
    expect(parse(JSON.stringify({ routes }))).toEqual({ routes });
    expect(parse('[]')).toEqual({ routes: [] });
  });

  it('accepts comments and trailing commas', () => {
    const text = '// ours\n{ "routes": [ /* none yet */ ], "defaults": { "timeoutMs": 5e2, }, }\n';
    expect(parse(text)).toEqual({ routes: [], defaults: { timeoutMs: 500 } });
  });

  it('reads escaped backslashes, slashes and code points', () => {
    const text = String.raw`{"routes": [], "pages": [{"prefix": "\/a", "files": "C:\\new\\d\u00e9"}]}`;
    expect(parse(text)).toMatchObject({ pages: [{ prefix: '/a', files: 'C:\\new\\dé' }] });
  });

  it('reports the line and column of every validation error', () => {
    const text = `{
  "routes": [
    { "prefix": "/a/", "service": "a" },
    { "prefix": "/b", "service": "b",
      "timeuotMs": 5 },
    { "prefix": "/c" }
  ],
  "services": { "a": { "inFlightMax": -1 } }
}`;
    expect(linesOf(text)).toEqual([
      'g.json:3:17 routes[0].prefix: must be a path such as "/echo-a", without an end slash, not "/a/"',
      'g.json:5:7 routes[1].timeuotMs: is not known here. Did you mean timeoutMs?',
      'g.json:6:5 routes[2].service: is missing: it must be a text',
      'g.json:8:39 services.a.inFlightMax: must be a whole number from 1 to 4096, not -1',
    ]);
    const twice = '[{"prefix":"/a","service":"a"},{"prefix":"/a","service":"b"}]';
    expect(linesOf(twice)).toEqual([
      'g.json:1:42 [1].prefix: /a already leads to a: give one of them other methods',
    ]);
  });

  it.each([
    ['', '1:1 The text ends too early.'],
    ['{', '1:2 The text ends too early.'],
    ['{\n"routes": [}', '2:12 Unexpected token.'],
    ['[] {}', '1:4 Unexpected token.'],
    ['[]) ; ([]', '1:7 The file should have ended here.'],
    ['{"routes": [],\n "routes": []}', '2:2 "routes" is there twice.'],
    ['{"routes": process.exit()}', '1:12 This is not a JSON value.'],
    ['{"routes": [,]}', '1:12 A value is missing in this list.'],
    ['{...{}}', '1:2 This is not a JSON key.'],
    ['{"routes": `x`}', '1:12 This is not a JSON value.'],
    ['{"pages": [{"files": "web\\dist"}]}', '1:26 \\d is not a JSON escape: write a path with / or \\\\.'],
    ['{\r"files": "web\\build"}', '2:14 \\b stands for a control character'],
    ['\ufeff{"files": "C:\\temp"}', '1:14 \\t stands for a control character'],
    ['{"files": "a\\2024"}', '1:13 \\2 is not a JSON escape'],
    ['{"a\\x41": 1}', '1:4 \\x is not a JSON escape'],
    ['{"files": "C:\\users"}', '1:16 Bad character escape sequence: write a path with / or \\\\.'],
    ['{"files": "dist\\"}', '1:11 Unterminated string constant: write a path'],
    ['{"timeoutMs": 0500}', '1:15 0500 is not a JSON number'],
    ['{“routes”: []}', "1:2 Unexpected character '“': use straight quotes."],
    ['7', '1:1 must be an object { routes }, or a list of routes, not 7'],
  ])('reports the error in %j as %s', (text, expected) => {
    expect(linesOf(text)).toEqual([expect.stringContaining(`g.json:${expected}`)]);
  });
});
