import { dashByte, underscoreByte } from './characters.ts';

/** Codes that classify headers for parsers and proxies. Codes from `firstOwn` on are user-defined. */
export const headerFieldCodes = {
  ordinary: 0,
  /**
   * A known header spelled with `_` for `-`. Some servers treat it as the real header, so it is never
   * forwarded.
   */
  lookalike: 1,
  host: 2,
  contentLength: 3,
  transferEncoding: 4,
  connection: 5,
  upgrade: 6,
  expect: 7,
  /** A hop-by-hop header, which is not forwarded (RFC 9110, 7.6.1). */
  hop: 8,
  te: 9,
  firstOwn: 16,
} as const;

const known: Readonly<Record<string, number>> = {
  host: headerFieldCodes.host,
  'content-length': headerFieldCodes.contentLength,
  'transfer-encoding': headerFieldCodes.transferEncoding,
  connection: headerFieldCodes.connection,
  upgrade: headerFieldCodes.upgrade,
  expect: headerFieldCodes.expect,
  te: headerFieldCodes.te,
  'keep-alive': headerFieldCodes.hop,
  'proxy-authenticate': headerFieldCodes.hop,
  'proxy-authorization': headerFieldCodes.hop,
  'proxy-connection': headerFieldCodes.hop,
  trailer: headerFieldCodes.hop,
};

export interface KnownHeader {
  readonly name: string;
  readonly code: number;
}

/**
 * Recognises known header names without allocating a string for each name, since most headers need no special
 * handling.
 */
export class HeaderNameMatcher {
  readonly #byLength: (readonly KnownHeader[] | undefined)[] = [];
  /** Matches every name that starts with this prefix. */
  readonly #prefix: KnownHeader | undefined;

  /** `own` maps additional lower-case header names to their codes. */
  constructor(own: Readonly<Record<string, number>> = {}, prefix?: KnownHeader) {
    this.#prefix = prefix;
    for (const [name, code] of Object.entries({ ...known, ...own })) {
      this.#byLength[name.length] = [...(this.#byLength[name.length] ?? []), { name, code }];
    }
  }

  codeOf(text: string, start: number, end: number): number {
    const first = text.charCodeAt(start) | 0x20;
    const prefix = this.#prefix;
    if (prefix !== undefined && first === prefix.name.charCodeAt(0) && end - start > prefix.name.length) {
      if (compare(text, start, prefix.name) !== 'none') return prefix.code;
    }
    const candidates = this.#byLength[end - start];
    if (candidates === undefined) return headerFieldCodes.ordinary;
    for (const { name, code } of candidates) {
      if (name.charCodeAt(0) !== first) continue;
      const likeness = compare(text, start, name);
      if (likeness !== 'none') return likeness === 'same' ? code : headerFieldCodes.lookalike;
    }
    return headerFieldCodes.ordinary;
  }
}

function compare(text: string, start: number, name: string): 'same' | 'lookalike' | 'none' {
  let likeness: 'same' | 'lookalike' = 'same';
  for (let index = 1; index < name.length; index++) {
    const code = text.charCodeAt(start + index);
    const wanted = name.charCodeAt(index);
    if (code === wanted || (code | 0x20) === wanted) continue;
    if (wanted !== dashByte || code !== underscoreByte) return 'none';
    likeness = 'lookalike';
  }
  return likeness;
}
