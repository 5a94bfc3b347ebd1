// A feed is a stream that waits for notifications. It never finishes by itself, so a draining service ends it
// at once instead of waiting for it.

/** Maps the signal of each open stream to the listener to call if the stream turns out to be a feed. */
const streams = new WeakMap<AbortSignal, () => void>();

export const onStreamMarkedToEndOnDrain = (signal: AbortSignal, listener: () => void): void =>
  void streams.set(signal, listener);

/**
 * Marks the stream that owns `signal` as a feed, which a draining service ends at once. It does nothing for
 * any other signal.
 */
export function markStreamToEndOnDrain(signal: AbortSignal): void {
  streams.get(signal)?.();
  streams.delete(signal);
}
