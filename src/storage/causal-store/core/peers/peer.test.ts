import { beforeEach, expect, it } from 'vitest';
import { State } from '../data/state.ts';
import { Peer } from './peer.ts';

const ledger = { state: new State(), ownSequence: 5 };
const greeting = { group: 0, address: 'b:1', node: 'n', start: 1, origin: 'first', applied: new Map() };
const stream = { epoch: 1, had: new Map(), sent: new Map(), cursor: 0, catchUpEnd: 0 };

let peer: Peer;

function states() {
  peer.assertInvariants(ledger);
  return [peer.connection.state, peer.receiving.state, peer.sending.state];
}

beforeEach(() => {
  peer = new Peer('b:1');
  peer.onUp(0);
  peer.onGreeting(greeting, false);
  peer.onVerdictSent('open');
  peer.onVerdictReceived({ verdict: 'open' });
  peer.receiving.becomeStreaming(3_000);
  peer.sending.beginRecords(stream);
});

it.each([
  ['a silence', () => peer.onSilent(10), ['silent', 'stopped', 'records']],
  ['the end of the link', () => peer.onDown(10), ['down', 'stopped', 'idle']],
  ['a new link', () => peer.onUp(10), ['live', 'stopped', 'idle']],
  ['a removal', () => peer.onVerdictSent('fenced'), ['live', 'stopped', 'idle']],
  ['a merge', () => peer.onOwnMerge(), ['live', 'stopped', 'idle']],
  ['a renewal', () => peer.onOwnRenewal(), ['live', 'stopped', 'idle']],
])('%s ends the epoch of a peer that exchanges records', (_, transition, expected) => {
  const { epoch } = peer.receiving;
  expect(states()).toEqual(['live', 'streaming', 'records']);
  expect(peer.isAwaited(epoch)).toBe(true);

  transition();

  expect(states()).toEqual(expected);
  expect(peer.isAwaited(epoch)).toBe(false);
});

it('only the greeting of a new incarnation brings the pull after a cut forward', () => {
  peer.onSilent(10);
  peer.connection.becomeLive(2_000);
  peer.receiving.becomeHealing(5_000);

  peer.onGreeting(greeting, false);
  expect(peer.pullAtMs).toBe(5_000);

  peer.onGreeting({ ...greeting, origin: 'second' }, false);
  expect(peer.pullAtMs).toBe(0);
});

it('a snapshot outlasts the link on which it is sent, until the driver reports its end', () => {
  peer.sending.endRecords();
  peer.sending.beginSnapshot();

  peer.onDown(10);
  expect(states()).toEqual(['down', 'stopped', 'snapshot']);

  peer.sending.endSnapshot();
  expect(states()).toEqual(['down', 'stopped', 'idle']);
});

it.each([
  ['a silence ends the epoch', () => peer.connection.becomeSilent(10)],
  ['only to an accepted peer', () => peer.handshake.sendVerdict('fenced')],
  ['only what has been written', () => peer.sending.receiveAck(6)],
  ['only durable records', () => peer.receiving.sendAck(1)],
])('a part that changes by itself breaks an invariant: %s', (message, change) => {
  change();

  expect(() => peer.assertInvariants(ledger)).toThrow(message);
});
