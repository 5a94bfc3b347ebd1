import { describe, it } from 'vitest';
import * as breaking from './network-breaking.ts';
import * as listening from './network-listening.ts';
import type { NetworkStage } from './network-stage.ts';
import * as streaming from './network-streaming.ts';
import { type MakeStage, withStage } from './stage.ts';

/** Registers the tests that every `Network` must pass. */
export function networkAcceptance(name: string, make: MakeStage<NetworkStage>): void {
  describe(`Network: ${name}`, () => {
    describe('listening', () => {
      it('takes a free port for port 0', withStage(make, listening.takesFreePorts));
      it('fails with in-use when the port is taken', withStage(make, listening.failsWhenPortIsTaken));
      it('frees its port on close, even with open connections', withStage(make, listening.freesItsPort));
      it('tolerates being closed twice', withStage(make, listening.closesTwice));
      it('reports the remote address to each side', withStage(make, listening.reportsRemoteAddress));
      it('accepts many concurrent connections', withStage(make, listening.acceptsManyConnections));
    });
    describe('connecting', () => {
      it(
        'reports opened asynchronously, never inside connect',
        withStage(make, listening.opensAsynchronously),
      );
      it('connecting is refused without a listener', withStage(make, listening.refusesWithoutListener));
      it('fails with unreachable when there is no route', withStage(make, listening.failsWithoutRoute));
      it(
        'a connection can be destroyed before it is established',
        withStage(make, listening.destroysWhileConnecting),
      );
    });
    describe('streaming', () => {
      it('delivers small writes in order', withStage(make, streaming.smallWrites));
      it(
        'delivers data written before the connection opened',
        withStage(make, streaming.writesBeforeOpened),
      );
      it('delivers megabytes both ways at once', withStage(make, streaming.megabytesBothWays));
      it('accepts an empty write', withStage(make, streaming.emptyWrite));
      it('applies backpressure while the reader is paused', withStage(make, streaming.backpressure));
      it(
        'reports drained only after write returned false',
        withStage(make, streaming.drainsOnlyAfterBackpressure),
      );
      it('stops and resumes reading, also before the first byte', withStage(make, streaming.stopsReading));
      it('defers the end event while reading is paused', withStage(make, streaming.defersEndWhilePaused));
    });
    describe('ending', () => {
      it('sends what is queued before the end', withStage(make, breaking.endSendsTheQueue));
      it('keeps the other direction open after a half-close', withStage(make, breaking.halfClose));
      it('closes without a failure when both have ended', withStage(make, breaking.closesWhenBothEnd));
      it('rejects writes after end', withStage(make, breaking.rejectsWritesAfterEnd));
      it('closes at once on destroy, and reports it only once', withStage(make, breaking.closesOnDestroy));
      it('resets the peer on destroy', withStage(make, breaking.resetsThePeer));
      it(
        'a connection can be destroyed from inside its own handlers',
        withStage(make, breaking.destroysInsideHandlers),
      );
      it(
        'delivers an intact prefix when it breaks mid-stream',
        withStage(make, breaking.deliversPrefixOnBreak),
      );
      it(
        'a connection is unaffected when another connection breaks',
        withStage(make, breaking.leavesOtherConnectionsIntact),
      );
    });
  });
}
