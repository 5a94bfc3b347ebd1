import { describe, it } from 'vitest';
import * as breaking from './network-breaking.ts';
import * as listening from './network-listening.ts';
import type { NetworkStage } from './network-stage.ts';
import * as streaming from './network-streaming.ts';
import { type MakeStage, withTestEnvironment } from './stage.ts';

/** Registers the tests that every `Network` must pass. */
export function networkAcceptance(name: string, make: MakeStage<NetworkStage>): void {
  describe(`Network: ${name}`, () => {
    describe('listening', () => {
      it('takes a free port for port 0', withTestEnvironment(make, listening.testListenOnFreePort));
      it(
        'fails with in-use when the port is taken',
        withTestEnvironment(make, listening.testListenOnTakenPortFails),
      );
      it(
        'frees its port on close, even with open connections',
        withTestEnvironment(make, listening.testListenerCloseFreesPort),
      );
      it('tolerates being closed twice', withTestEnvironment(make, listening.testListenerDoubleClose));
      it(
        'reports the remote address to each side',
        withTestEnvironment(make, listening.testConnectionRemoteAddress),
      );
      it(
        'accepts many concurrent connections',
        withTestEnvironment(make, listening.testAcceptManyConnections),
      );
    });
    describe('connecting', () => {
      it(
        'reports opened asynchronously, never inside connect',
        withTestEnvironment(make, listening.testConnectIsAsynchronous),
      );
      it(
        'connecting is refused without a listener',
        withTestEnvironment(make, listening.testConnectionRefused),
      );
      it(
        'fails with unreachable when there is no route',
        withTestEnvironment(make, listening.testConnectWithoutRouteFails),
      );
      it(
        'a connection can be destroyed before it is established',
        withTestEnvironment(make, listening.testDestroyWhileConnecting),
      );
    });
    describe('streaming', () => {
      it('delivers small writes in order', withTestEnvironment(make, streaming.testSmallSocketWrites));
      it(
        'delivers data written before the connection opened',
        withTestEnvironment(make, streaming.testWriteBeforeConnected),
      );
      it(
        'delivers megabytes both ways at once',
        withTestEnvironment(make, streaming.testLargeDuplexTransfer),
      );
      it('accepts an empty write', withTestEnvironment(make, streaming.testEmptySocketWrite));
      it(
        'applies backpressure while the reader is paused',
        withTestEnvironment(make, streaming.testSocketBackpressure),
      );
      it(
        'reports drained only after write returned false',
        withTestEnvironment(make, streaming.testDrainOnlyAfterBackpressure),
      );
      it(
        'stops and resumes reading, also before the first byte',
        withTestEnvironment(make, streaming.testPausedSocketReading),
      );
      it(
        'defers the end event while reading is paused',
        withTestEnvironment(make, streaming.testEndDeferredWhilePaused),
      );
    });
    describe('ending', () => {
      it(
        'sends what is queued before the end',
        withTestEnvironment(make, breaking.testEndFlushesQueuedBytes),
      );
      it(
        'keeps the other direction open after a half-close',
        withTestEnvironment(make, breaking.testConnectionHalfClose),
      );
      it(
        'closes without a failure when both have ended',
        withTestEnvironment(make, breaking.testCloseWhenBothSidesEnd),
      );
      it('rejects writes after end', withTestEnvironment(make, breaking.testWriteAfterEndFails));
      it(
        'closes at once on destroy, and reports it only once',
        withTestEnvironment(make, breaking.testDestroyClosesConnection),
      );
      it('resets the peer on destroy', withTestEnvironment(make, breaking.testPeerSeesConnectionReset));
      it(
        'a connection can be destroyed from inside its own handlers',
        withTestEnvironment(make, breaking.testDestroyInsideHandlers),
      );
      it(
        'delivers an intact prefix when it breaks mid-stream',
        withTestEnvironment(make, breaking.testBrokenConnectionKeepsPrefix),
      );
      it(
        'a connection is unaffected when another connection breaks',
        withTestEnvironment(make, breaking.testConnectionsAreIsolated),
      );
    });
  });
}
