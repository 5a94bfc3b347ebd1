import { shortenIds } from '../calls/describe.ts';
import {
  acceptedHarmOf,
  acceptedReasonOf,
  acceptingEntriesOf,
  exceededHarmOf,
  unusedAcceptanceNoteOf,
} from '../findings/acceptance.ts';
import type { Exploration, Finding, FindingEvidence, RawExplorationResult } from '../findings/finding.ts';
import { findingIdentityOf, isIdAbout, isReplayOf, matchingIdsOf } from '../findings/identity.ts';
import { compareFindings } from '../findings/ranking.ts';
import { findingSeverityOf, type SeverityPolicy } from '../findings/severity.ts';
import { redactOutcomeCounts } from '../primitives/outcomes.ts';
import { mapJsonLeaves } from '../primitives/values.ts';
import type { FaultKind } from '../world/world.ts';
import { renderFindingHtml, writeHtmlReport } from './page.ts';
import { remedyFor, type SqlSystem } from './remedy.ts';
import { describeUntested, replayObstacleOf, untestedPartsOf } from './untested.ts';

const logLinesMax = 3;

interface Publishing extends SeverityPolicy {
  /** The id of the only finding to report. */
  readonly until: string | undefined;
  /** The one operation that was disturbed. */
  readonly only: string | undefined;
  readonly faults: readonly FaultKind[];
  readonly allowOnlyErrors: boolean;
  readonly sqlSystem: SqlSystem;
  readonly folder: string;
  readonly redact: ((text: string) => string) | undefined;
  replay(id: string): string;
}

/** Classifies each piece of evidence as a finding, and writes a report page for each. */
export function writeExplorationReports(raw: RawExplorationResult, publishing: Publishing): Exploration {
  const { until, only, accept, redact = String } = publishing;
  const { evidence, subjects, stoppedWhile, ...explored } = raw;
  const untested = untestedPartsOf(raw, only).map((part) => ({ ...part, cause: redact(part.cause) }));

  const wanted = evidence.filter((each) => until === undefined || isReplayOf(until, each));
  // A bug that a change has only moved to other tables is not fixed.
  const moved = evidence.filter(
    (each) => until !== undefined && isIdAbout(until, each.check, each.subject),
  );
  const findings = (wanted.length > 0 ? wanted : moved)
    .sort(compareFindings)
    .map((each) => publish(each, publishing));

  const obstacle =
    until !== undefined &&
    findings.length === 0 &&
    replayObstacleOf(until, raw, untested, publishing.faults);
  const hasFailure = findings.some(({ severity }) => severity === 'failure');
  if (obstacle) {
    const remedy = 'Copy the id from the report, and replay it with the same calls and settings.';
    findings.push(
      publish(nothingTested('replay', `${until} could not be tried. ${obstacle}`), publishing, remedy),
    );
  } else if (
    until === undefined &&
    raw.reached.length === 0 &&
    !hasFailure &&
    !publishing.allowOnlyErrors
  ) {
    const why = raw.isComplete ? 'no call succeeded' : 'its budget ended before any call succeeded';
    findings.push(
      publish(nothingTested('all', `The exploration tested nothing, because ${why}`), publishing),
    );
  }

  // An entry whose harm was exceeded has been found too.
  const met = findings.flatMap((each) => matchingIdsOf(Object.keys(accept), each, publishing.operations));
  const used = new Set([...met, ...findings.flatMap(({ acceptedBy = [] }) => acceptedBy)]);
  const unused =
    raw.isComplete && (until ?? only) === undefined
      ? Object.keys(accept).filter((id) => !used.has(id))
      : [];
  const notes = [
    ...raw.notes.map((note) => redact(note)),
    ...raw.untested
      .map((part) => redact(describeUntested(part)))
      .filter((text) => untested.map(describeUntested).includes(text)),
    ...unused.map(unusedAcceptanceNoteOf),
    ...(until !== undefined && findings.length === 0 ? [`${until} was not found.`] : []),
  ];
  const outcomes = redactOutcomeCounts(raw.outcomes, redact);
  const unreached = raw.unreached.map((each) => ({ ...each, refusal: redact(each.refusal) }));
  const excused = raw.excused.map((each) => ({ ...each, row: shortenIds(redact(each.row)) }));
  return { ...explored, excused, outcomes, unreached, findings, untested, notes };
}

function publish(
  evidence: FindingEvidence,
  publishing: Publishing,
  remedy = remedyFor(evidence, publishing.sqlSystem),
): Finding {
  const { until, accept, folder, redact = String } = publishing;
  const {
    kind: _,
    story,
    ...shown
  } = mapJsonLeaves(evidence, (leaf) => (typeof leaf === 'string' ? redact(leaf) : leaf));
  const logged = story.filter(
    ({ type, from, text }) => type === 'note' && from !== 'client' && text !== 'restarts',
  );
  const entries = acceptingEntriesOf(accept, evidence, publishing.operations);
  const harms = entries.map((id) => acceptedHarmOf(accept[id]));
  const pinnedHarm = harms.includes(undefined) ? undefined : harms[0];

  const judged = evidence.kind === 'judged' ? evidence : undefined;

  // A finding that was asked for by its short id is reported under that id.
  const id = until === evidence.shortId && judged?.doubt === undefined ? until : evidence.id;
  const finding = {
    ...shown,
    id,
    shortId: evidence.shortId,
    check: evidence.check,
    severity: findingSeverityOf(evidence, publishing),
    ...(entries.length > 0 && {
      acceptedBy: entries,
      reason: entries.map((entry) => acceptedReasonOf(accept[entry])).join(' '),
    }),
    harmKind: judged?.harmKind,
    acceptedHarm: entries.length > 0 ? pinnedHarm : exceededHarmOf(accept, evidence, publishing.operations),
    log: logged.slice(-logLinesMax).map(({ from, text }) => `${from}: ${text}`),
    remedy,
    replay: publishing.replay(id),
  };
  return { ...finding, page: writeHtmlReport(folder, id, renderFindingHtml(finding, story)).page };
}

function nothingTested(subject: string, title: string): FindingEvidence {
  const empty = { history: [], calls: [], found: [], allowed: [], story: [] };
  return { kind: 'unjudged', ...findingIdentityOf({ check: 'unreached', subject }, []), title, ...empty };
}
