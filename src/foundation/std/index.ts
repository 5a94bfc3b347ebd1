export { preferredEncoding } from './accept-encoding.ts';
export { readAddress } from './address.ts';
export { addressKey } from './address-key.ts';
export { AssertionFailure, assert, must, unreachable } from './assert.ts';
export { authorityOf, isAuthority } from './authority.ts';
export { doublingMs, parseRetryAfterMs } from './backoff.ts';
export { ByteReader, ByteWriter, MalformedBytes } from './bytes.ts';
export { areCallers } from './callers.ts';
export { clientAddressFromGateway, unmappedAddress } from './client-address.ts';
export { recognizeAcrossCopies } from './copies.ts';
export { type Core, drive } from './core.ts';
export { csvFormulaStartSource } from './csv.ts';
export { describeError, stackOf } from './describe-error.ts';
export {
  type CodeMeaning,
  codeOfGrpcStatus,
  type ErrorCode,
  type ErrorOptions,
  errorCodes,
  HoldfastError,
  Misdirected,
} from './errors.ts';
export { hash32 } from './hash.ts';
export { HashRing } from './hash-ring.ts';
export {
  allowedOriginHeader,
  callerHeader,
  clientAddressHeader,
  cookiesAllowedHeader,
  envelopeType,
  keyHeader,
  tokenLifetimeHeader,
  userHeader,
} from './headers.ts';
export { Heap } from './heap.ts';
export { InFlightMap } from './in-flight-map.ts';
export { repeatedInterruptMs } from './interrupts.ts';
export { exactJsonTextOf, jsonOrUndefined } from './json.ts';
export { escapeMarkup } from './markup.ts';
export { didYouMean, nearest } from './nearest.ts';
export { ignore, type Observe, toAll } from './observe.ts';
export { checkOptions, type KnownOptions } from './options.ts';
export {
  eventsPath,
  jobsPath,
  locksPath,
  operationsPath,
  statementsPath,
  transactionsPath,
} from './paths.ts';
export { installedCommand, withCommandOptions, withHoldfastCommand } from './printed-command.ts';
export { Prng } from './prng.ts';
export { type DetailsLog, sendableDetailsOf } from './public-details.ts';
export { markAsFailure, throwIfFailure } from './returned-failure.ts';
export { shellQuote } from './shell.ts';
export { type PointInTime, type TemporalValue, type TimeSpan, temporalTypeOf } from './temporal.ts';
