import { limits } from './limits.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Encodes a reason for the peer, truncated to the limit. */
export function encodeReasonText(text: string): Uint8Array {
  const bytes = new Uint8Array(limits.reasonBytesMax);
  return bytes.subarray(0, encoder.encodeInto(text, bytes).written);
}

/** Decodes a peer's reason for display: truncated, and without control characters or line breaks. */
export function decodeReasonText(bytes: Uint8Array): string {
  return decoder
    .decode(bytes.subarray(0, limits.reasonBytesMax))
    .replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, '?');
}
