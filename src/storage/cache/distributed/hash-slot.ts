export const redisClusterSlotCount = 16_384;

/** Returns a key's Redis Cluster slot: CRC-16/XMODEM of its hash tag, or of the whole key if it has none. */
export function hashSlot(key: string): number {
  const tag = /^[^{]*\{([^}]+)\}/.exec(key)?.[1];
  let crc = 0;
  for (const byte of Buffer.from(tag ?? key)) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit++) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc % redisClusterSlotCount;
}
