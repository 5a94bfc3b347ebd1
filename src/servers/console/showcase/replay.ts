import { type Fault, responseIdOf } from '../../../foundation/host/index.ts';
import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import { visitorBoxName } from './exchanges.ts';
import type { RecordGap } from './message-feed.ts';
import { type UnillustratedEntry as Entry, type MomentInputs, withMoments } from './moments.ts';
import { consoleTopics, type StateChange } from './noted-states.ts';
import { describeFault, processAt } from './process-faults.ts';
import {
  type ActionRecording,
  type RecordedIntervention,
  type RecordedMessage,
  type RecordedNote,
  requestIdOf,
} from './recording.ts';
import type { Replay } from './wire.ts';

export interface ReplayInputs extends Pick<MomentInputs, 'recall'> {
  readonly recording: ActionRecording;
  /** The names of the picture's boxes. */
  readonly boxes: readonly string[];
  readonly processes: readonly ProcessStatusRow[];
  readonly gaps: readonly RecordGap[];
  readonly nowMs: number;
  /** Words of the sentence that makes the step's point. */
  readonly keyRow?: string | undefined;
  /** The labels of calls to hide. */
  readonly routineCalls?: readonly string[] | undefined;
}

/** Turns what the processes have reported into entries. It leaves out, but never adds or reorders. */
export function replayOf(inputs: ReplayInputs): Replay {
  const { recording, boxes } = inputs;
  const preparations = preparationsOf(inputs);
  const isPreparing = ({ atMs }: Entry): boolean =>
    preparations.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);

  const reported = [...recording.messages].flatMap(
    ([id, message]) => messageEntry(id, message, inputs) ?? [],
  );
  const unrelated = new Set([
    ...callsOfOtherTraces(inputs),
    ...reported.filter(({ label }) => inputs.routineCalls?.includes(label)).map(({ id }) => id),
  ]);
  const isUnrelated = ({ id = '' }: Entry): boolean => unrelated.has(requestIdOf(id) ?? id);

  const messages = reported.map((entry) => ({
    ...entry,
    isRoutine: entry.isRoutine || isPreparing(entry) || isUnrelated(entry),
  }));
  const notes = recording.notes
    .flatMap((note) => noteEntry(note, inputs) ?? [])
    .map((entry) => ({ ...entry, isRoutine: isPreparing(entry) }));
  const interventions = recording.interventions.map((each) => interventionEntry(each, inputs));

  const isDrawn = ({ from, to }: Entry): boolean => boxes.includes(from) && boxes.includes(to ?? '');
  const entries = [...messages.filter(isDrawn), ...notes, ...faultEntries(inputs), ...interventions];
  entries.sort((a, b) => a.atMs - b.atMs);

  const effects = recording.interventions.flatMap((each) => effectsOf(each, inputs));
  const changes = [...recording.changes, ...effects];
  return {
    lanes: boxes,
    ...withMoments({
      ...inputs,
      entries: withKeyRow(entries, inputs.keyRow),
      changes: changes.map((change) => ({ ...change, atMs: change.atMs - recording.startMs })),
      boxOf: (source) => boxOf(source, inputs),
    }),
    gaps: gapSentences(inputs),
    outsideCount: messages.filter((entry) => !isDrawn(entry)).length,
  };
}

function withKeyRow(entries: readonly Entry[], words: string | undefined): readonly Entry[] {
  if (words === undefined) return entries;
  const key = entries.find(({ sentence, isRoutine }) => !isRoutine && sentence.includes(words));
  return entries.map((entry) => (entry === key ? { ...entry, isKey: true } : entry));
}

/** Returns the ids of the calls whose trace no client of this action has begun, such as health checks. */
function callsOfOtherTraces({ recording, processes }: ReplayInputs): string[] {
  const isClient = (source: string): boolean => !processes.some(({ instance }) => instance === source);
  const calls = [...recording.messages].filter(([, { traceId }]) => traceId !== undefined);
  const ownTraces = new Set(
    calls
      .filter(([, { sent }]) => sent !== undefined && isClient(sent.source))
      .map(([, { traceId }]) => traceId),
  );
  return calls.filter(([, { traceId }]) => !ownTraces.has(traceId)).map(([id]) => id);
}

/** Returns the periods from each routine request of a client to its response, since the action began. */
function preparationsOf({ recording, processes }: ReplayInputs): { fromMs: number; toMs: number }[] {
  return [...recording.messages].flatMap(([id, { sent, description }]) => {
    const response = recording.messages.get(responseIdOf(id))?.received;
    if (sent === undefined || response === undefined || description?.isRoutine !== true) return [];
    if (processes.some(({ instance }) => instance === sent.source)) return [];

    return { fromMs: sent.atMs - recording.startMs, toMs: response.atMs - recording.startMs };
  });
}

/** A box stands for an instance, for all instances of a service, or for a client. */
function boxOf(source: string, { boxes, processes }: ReplayInputs): string {
  if (boxes.includes(source)) return source;
  return processes.find(({ instance }) => instance === source)?.service ?? source;
}

function messageEntry(id: string, message: RecordedMessage, inputs: ReplayInputs): Entry | undefined {
  const { recording, processes } = inputs;
  const requestId = requestIdOf(id);
  const request = requestId === undefined ? undefined : recording.messages.get(requestId);
  // The response to a request of an earlier action belongs to that one.
  if (requestId !== undefined && request?.sent === undefined) return undefined;

  const receiverOf = (sent: RecordedMessage | undefined): string | undefined =>
    sent?.received?.source ?? processAt(sent?.address ?? '', processes)?.instance;
  const sender = message.sent?.source ?? receiverOf(request);
  const receiver = request?.sent?.source ?? receiverOf(message) ?? 'another process';
  const atMs = sendingTimeOf(message, request !== undefined);
  const description = message.protocolDescription ?? message.description;
  if (sender === undefined || atMs === undefined || description === undefined) return undefined;
  // Calls between the threads of one process are no messages, and neither are those of a later action.
  if (sender === receiver || (request === undefined && atMs > recording.endMs)) return undefined;

  const fill = (text: string): string =>
    text
      .replace('{route}', message.route === undefined ? '' : ` ${message.route}`)
      .replace('{to}', receiver === visitorBoxName ? 'your client' : receiver);
  return {
    id,
    atMs: atMs - recording.startMs,
    from: boxOf(sender, inputs),
    to: boxOf(receiver, inputs),
    label: fill(description.label),
    sentence: sentenceOf(sender, fill(description.text)),
    fate: fateOf(id, message, receiver, atMs, inputs),
    isRoutine: (request?.description ?? description).isRoutine === true,
  };
}

/**
 * A service reports a response after it has written it, so its receiver may be quicker, and a killed service
 * may never report it. But whatever has arrived was sent before that.
 */
function sendingTimeOf({ sent, received }: RecordedMessage, isResponse: boolean): number | undefined {
  if (!isResponse || received === undefined) return sent?.atMs;
  return Math.min(sent?.atMs ?? received.atMs, received.atMs);
}

function fateOf(
  id: string,
  message: RecordedMessage,
  receiver: string,
  sentAtMs: number,
  { recording, gaps, nowMs }: ReplayInputs,
): Entry['fate'] {
  const hasResponse = recording.messages.has(responseIdOf(id));
  if (message.received !== undefined || hasResponse) return 'received';
  if (!recording.isSettled(nowMs)) return 'in-flight';

  const hasGap = gaps.some(
    ({ instance, fromMs, toMs }) => instance === receiver && toMs > sentAtMs && fromMs < recording.endMs,
  );
  return hasGap || recording.fullAtMs !== undefined ? 'unknown' : 'lost';
}

function noteEntry(
  { id, source, atMs, text, address }: RecordedNote,
  inputs: ReplayInputs,
): Entry | undefined {
  const { recording, processes, boxes } = inputs;
  const peer = address === undefined ? undefined : processAt(address, processes)?.instance;
  const isPeerDrawn = peer !== undefined && boxes.includes(boxOf(peer, inputs));
  const from = boxOf(source, inputs);
  if (atMs > recording.endMs || (address !== undefined && !isPeerDrawn)) return undefined;

  const sentence = sentenceOf(source, text.replace('{to}', peer ?? ''));
  return { id, atMs: atMs - recording.startMs, from, label: '', sentence, fate: 'local', isRoutine: false };
}

/** Each new fault of a process is an entry, and so is the end of its last one. */
function faultEntries(inputs: ReplayInputs): Entry[] {
  const { recording, processes, boxes } = inputs;
  const lastPhrases = new Map<string, string[]>();

  return recording.changes.flatMap(({ source, topic, state, atMs }): Entry | [] => {
    if (topic !== 'faults') return [];
    const phrases = (state as Fault[]).map((fault) => describeFault(fault, processes));
    const before = lastPhrases.get(source) ?? phrases;
    lastPhrases.set(source, phrases);

    const isHealed = before.length > 0 && phrases.length === 0;
    const news = isHealed
      ? ['has no fault any more']
      : phrases.filter((phrase) => !before.includes(phrase));
    const from = boxOf(source, inputs);
    if (news.length === 0 || atMs < recording.startMs || !boxes.includes(from)) return [];

    const sentence = sentenceOf(source, news.join(', and '));
    return { atMs: atMs - recording.startMs, from, label: '', sentence, fate: 'local', isRoutine: false };
  });
}

const idOfIntervention = ({ action, requestedAtMs }: RecordedIntervention): string =>
  `${action} ${requestedAtMs}`;

const interventionEffects: Readonly<Record<string, Pick<StateChange, 'topic' | 'state'>>> = {
  kill: { topic: consoleTopics.liveness, state: 'down' },
  pause: { topic: consoleTopics.isPaused, state: true },
  resume: { topic: consoleTopics.isPaused, state: false },
};

/** A process cannot report these signals itself, so the confirmation of `holdfast up` counts. */
function effectsOf(intervention: RecordedIntervention, inputs: ReplayInputs): StateChange[] {
  const effect = interventionEffects[intervention.action];
  if (effect === undefined || intervention.confirmedAtMs === undefined) return [];

  const change = {
    ...effect,
    id: idOfIntervention(intervention),
    atMs: effectTimeOf(intervention, inputs),
  };
  return instancesNamed(intervention.target, inputs).map((source) => ({ ...change, source }));
}

function instancesNamed(name: string, { processes }: ReplayInputs): string[] {
  return processes
    .filter(({ instance, service }) => instance === name || service === name)
    .map(({ instance }) => instance);
}

/** It is drawn at its target, if that has a box. */
function interventionEntry(intervention: RecordedIntervention, inputs: ReplayInputs): Entry {
  const box = boxOf(intervention.target, inputs);
  return {
    id: idOfIntervention(intervention),
    atMs: effectTimeOf(intervention, inputs) - inputs.recording.startMs,
    from: inputs.boxes.includes(box) ? box : visitorBoxName,
    label: '',
    sentence: `${visitorBoxName} ${intervention.action} ${intervention.target}.`,
    fate: 'local',
    isRoutine: false,
  };
}

/** A signal needs some time to arrive, so a kill or a pause comes after its target's last report. */
function effectTimeOf(
  { action, target, requestedAtMs, confirmedAtMs = requestedAtMs }: RecordedIntervention,
  inputs: ReplayInputs,
): number {
  if (action !== 'kill' && action !== 'pause') return requestedAtMs;

  const { recording } = inputs;
  const targets = instancesNamed(target, inputs);
  const sendings = [...recording.messages.values()].flatMap(({ sent }) => sent ?? []);
  return [...sendings, ...recording.notes]
    .filter(({ source, atMs }) => targets.includes(source) && atMs <= confirmedAtMs)
    .reduce((latestMs, { atMs }) => Math.max(latestMs, atMs), requestedAtMs);
}

/** A description is in the third person, so the reader's own box is named as a client. */
function sentenceOf(source: string, predicate: string): string {
  return `${source === visitorBoxName ? 'Your client' : source} ${predicate}.`;
}

function gapSentences(inputs: ReplayInputs): string[] {
  const { recording, gaps, boxes, nowMs } = inputs;
  const endMs = Math.min(recording.endMs, nowMs);
  const since = (atMs: number): number =>
    Math.round(Math.max(0, Math.min(atMs, endMs) - recording.startMs));

  const sentences = gaps
    .filter(({ instance }) => boxes.includes(boxOf(instance, inputs)))
    .filter(({ fromMs, toMs }) => fromMs < endMs && toMs > recording.startMs)
    .map(
      ({ instance, fromMs, toMs }) =>
        `${instance} was not recorded from ${since(fromMs)} to ${since(toMs)} ms.`,
    );
  if (recording.fullAtMs === undefined) return sentences;
  return [...sentences, `The record was full after ${since(recording.fullAtMs)} ms.`];
}
