/** Limits of a simulation. */
export const limits = {
  hostsMax: 4096,
  /** Trace lines kept for a failing run. */
  transcriptLinesMax: 500,
  /** The characters of a message that a trace line shows. The trace hash covers the whole message. */
  detailsCharactersMax: 160,
  /** Cancelled events are purged from the queue once they exceed this number and outnumber the live ones. */
  cancelledKeptMax: 4096,
  /** Maximum events at one instant of virtual time. More indicate a busy loop. */
  eventsPerMomentMax: 1_000_000,
  /** Bytes of a stream in one packet. */
  segmentBytesMax: 32 * 1024,
  /** Bytes a connection's receiving side holds before its sender has to wait. */
  receiveBytesMax: 256 * 1024,
  /** The initial retransmission timeout, which doubles with each retry up to the maximum. */
  retransmitMsMin: 100,
  retransmitMsMax: 2000,
  /** A connection fails after waiting this long for a response without receiving anything. */
  silenceMsMax: 10_000,
  /** A closed connection keeps acknowledging its peer's retransmissions for this long, as in TIME_WAIT. */
  lingerMs: 30_000,
  /** The unit that a disk nearly always writes atomically. */
  sectorBytes: 512,
  /** Disk space is allocated in blocks of this size. */
  blockBytes: 4096,
  /** The default durations of a scenario's safety phase and convergence phase, in virtual time. */
  safetyMs: 30_000,
  convergenceMs: 60_000,
} as const;
