import { causalStoreLimits as limits } from 'holdfast/causal-store';
import type { StoreScalingSummary } from './figures.ts';
import { wrapParagraph } from './paragraph.ts';
import type { ParameterSweepResults } from './pictures.ts';
import type { ParameterSweep } from './settings.ts';

/** Growth up to this factor counts as constant. */
const stayedMax = 1.1;

/** Describes the results in prose. Each statement is included only if the measurements support it. */
export function describeScalingConclusions(measured: readonly ParameterSweepResults[]): string[] {
  const on = (name: ParameterSweep['name']): readonly StoreScalingSummary[] =>
    measured.find(({ axis }) => axis.name === name)?.figures ?? [];
  const texts = [ofReplicas(on('replicas')), ofClients(on('clients')), ofRestarts(on('restarts'))];
  return texts.flatMap((text) => wrapParagraph(text, '-'));
}

function ofReplicas(figures: readonly StoreScalingSummary[]): string {
  const [first, middle, last] = figures as readonly [
    StoreScalingSummary,
    StoreScalingSummary,
    StoreScalingSummary,
  ];
  const [few, some, many] = [first, middle, last].map(({ setting }) => setting.replicas);
  const entries = Math.max(...figures.map(({ entriesMax, setting }) => entriesMax / setting.replicas));
  const copies = figures.map(({ perWrite, setting }) => perWrite.writes / (setting.replicas - 1));
  const [least, most] = [Math.min(...copies), Math.max(...copies)];
  const powerOf = (of: (figures: StoreScalingSummary) => number): string =>
    power(of(last) / of(middle), last.setting.replicas / middle.setting.replicas);
  const rest = last.perWriteTotal - last.perWrite.writes;
  const restPercent = ((rest / last.perWriteTotal) * 100).toFixed(0);
  return `
    **Replicas.** A token has at most ${oneDigit(entries)} ${entries === 1 ? 'entry' : 'entries'} for each
    replica: up to ${first.tokens.max} bytes with ${few} replicas, up to ${last.tokens.max} with ${many},
    where the mean is ${last.tokens.mean.toFixed(0)}. The record of a write costs ${least.toFixed(0)} to
    ${most.toFixed(0)} bytes for each other replica, so it grows
    ${most <= least * stayedMax ? 'in proportion' : 'out of proportion'}. Besides, each replica tells every
    other what it has applied of each (claims, every ${limits.claimEveryMs / 1_000} s at most), and sends
    it its whole vector (anti-entropy, every ${limits.antiEntropyMs / 1_000} s). From ${some} to ${many}
    replicas claims grew with the power ${powerOf(({ perWrite }) => perWrite.claims)} of their number,
    anti-entropy with ${powerOf(({ perWrite }) => perWrite.antiEntropy)}, records of writes with
    ${powerOf(({ perWrite }) => perWrite.writes)}. With ${many} replicas everything but the records of
    writes is ${restPercent} % of the bytes, ${((rest * last.writesPerS) / 1_000).toFixed(0)} kB a second;
    idle links carry ${(last.idlePerSTotal / 1_000).toFixed(0)} kB a second.`;
}

function ofClients(figures: readonly StoreScalingSummary[]): string {
  const first = figures[0] as StoreScalingSummary;
  const last = figures.at(-1) as StoreScalingSummary;
  const clients = [first, last].map(({ setting }) => count(setting.clients));
  const [before, after] = [first.tokens.mean, last.tokens.mean];
  return `
    **Clients.** With ${clients[0]} of them a token has ${before.toFixed(1)} bytes on average and a write
    takes ${count(first.perWriteTotal)}; with ${clients[1]} ${after.toFixed(1)}, at most
    ${last.tokens.max}, and ${count(last.perWriteTotal)}. Tokens ${growth(before, after)}, writes
    ${growth(first.perWriteTotal, last.perWriteTotal)}. ${after < before ? whyTokensShrink : ''}`;
}

/** The report's explanation of why causal tokens become smaller. */
const whyTokensShrink = `
  At a fixed request rate, each of many clients returns less often. By then every member has the writes that
  it saw, and one entry for a claim replaces the entries for those writes.`;

function ofRestarts(figures: readonly StoreScalingSummary[]): string {
  const [first, middle, last] = [figures[0], figures.at(-2), figures.at(-1)] as [
    StoreScalingSummary,
    StoreScalingSummary,
    StoreScalingSummary,
  ];
  const pairs = power(last.claimPairs / middle.claimPairs, last.origins / middle.origins);
  const { restarts } = last.setting;
  const [before, after] = [first.tokens.mean, last.tokens.mean];
  return `
    **Restarts.** A token has ${before.toFixed(1)} bytes on average before the first and
    ${after.toFixed(1)} after ${restarts}: tokens ${growth(before, after)}. A vector has
    ${count(first.origins)} entries before and ${count(last.origins)} after, and idle links carry
    ${count(first.idlePerSTotal)} and ${count(last.idlePerSTotal)} bytes a second. Of claims
    ${count(last.claimPairs)} pairs are remembered after ${restarts} restarts, grown with the power
    ${pairs} of the number of incarnations: ${Number(pairs) < 1.5 ? deadForgotten : deadKept}.
    \`originsMax\` in the store's limits bounds the starts of all replicas together.`;
}

/** If claims were kept for every pair of incarnations, they would grow quadratically. */
const deadForgotten = 'the claims of ended incarnations are forgotten';
const deadKept = 'the claims of ended incarnations are kept';

function growth(before: number, after: number): string {
  if (after <= before * stayedMax) return 'do not grow with their number';
  return `grow by ${((after / before - 1) * 100).toFixed(0)} %`;
}

/** Returns the exponent that relates two growth ratios. */
function power(grown: number, by: number): string {
  return (Math.log(grown) / Math.log(by)).toFixed(1);
}

function oneDigit(value: number): string {
  return value.toLocaleString('en', { maximumFractionDigits: 1 });
}

function count(value: number): string {
  return Math.round(value).toLocaleString('en');
}
