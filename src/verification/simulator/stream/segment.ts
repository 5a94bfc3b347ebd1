/**
 * One packet of a byte stream. Positions count the stream's bytes from 0; the end of the stream takes one
 * position.
 */
export interface TcpSegment {
  /**
   * A connection id that, unlike a port pair, is never reused, so a replayed packet never matches a later
   * connection.
   */
  readonly connection: number;
  readonly toAcceptor: boolean;
  /**
   * `open` requests a connection to `port`, and `opened` accepts it. `probe` requests an `ack`. `reset` means
   * that the connection does not exist, or no longer does.
   */
  readonly kind: 'open' | 'opened' | 'data' | 'ack' | 'probe' | 'reset';
  readonly port: number;
  readonly position: number;
  readonly bytes: Uint8Array;
  /** The stream ends after these bytes. */
  readonly end: boolean;
  /** Everything before this position has arrived. */
  readonly acknowledged: number;
  /** The receive window of this segment's sender. */
  readonly windowBytes: number;
}

export const emptyBytes = new Uint8Array(0);

export function describeTcpSegment(segment: TcpSegment): string {
  const { kind, connection, position, bytes, acknowledged } = segment;
  if (kind === 'data') {
    const end = segment.end ? ' end' : '';
    return `#${connection} data ${position}+${bytes.byteLength}${end} ack ${acknowledged}`;
  }
  if (kind === 'open') return `#${connection} open port ${segment.port}`;
  return kind === 'ack' || kind === 'probe'
    ? `#${connection} ${kind} ${acknowledged}`
    : `#${connection} ${kind}`;
}
