import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { describeError, escapeMarkup } from '../../../foundation/std/index.ts';
import { shortenIds } from '../calls/describe.ts';
import type { Finding, ReportDiffLine } from '../findings/finding.ts';
import { limits } from '../primitives/limits.ts';
import type { RunLogEvent } from '../primitives/run-log.ts';
import { numberedCallsOf } from './describe.ts';
import { describeCode, headlineOf } from './entry.ts';
import { reportStylesheet } from './style.ts';

const fileNameLengthMax = 80;

const withCode = (text: string): string => escapeMarkup(text).replace(/`([^`]+)`/g, '<code>$1</code>');

export function writeHtmlReport(
  folder: string,
  name: string,
  html: string,
): { page?: string; problem?: string } {
  const stem = name.replace(/[^\w.]+/g, '-');
  // Long ids often differ only at their ends.
  const checksum = stem.length > fileNameLengthMax ? `-${crc32(name).toString(16)}` : '';
  const page = join(folder, `${stem.slice(0, fileNameLengthMax)}${checksum}.html`);
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(page, html);
    return { page };
  } catch (error) {
    return { problem: describeError(error) };
  }
}

export function renderSeedFailureHtml(
  title: string,
  reason: string,
  advice: string,
  story: readonly RunLogEvent[],
): string {
  const faults = story.slice(0, limits.pageEventsMax).flatMap(({ type, from, text }, index) => {
    const link = `<a href="#e${Math.max(0, index - 3)}">${escapeMarkup(shortenIds(`${from} ${text}`))}</a>`;
    return type === 'fault' ? `<li>${link}</li>` : [];
  });
  const header = `<h1>${title}</h1><pre>${escapeMarkup(reason)}</pre>
<ol>${faults.join('')}</ol><p>${escapeMarkup(advice)}</p>`;
  return pageOf(title, header, story);
}

export function renderFindingHtml(finding: Finding, story: readonly RunLogEvent[]): string {
  const { id, severity, harm, title, history, found, allowed, remedy, replay } = finding;
  const steps = [
    ...history.map((step) => `<li><code>${escapeMarkup(step)}</code></li>`),
    ...numberedCallsOf(finding).map((call) => `<li><code><b>${escapeMarkup(call)}</b></code></li>`),
  ];
  const results = [
    resultOf('Found', found),
    ...allowed.map(({ label, lines }) => resultOf(`Allowed: ${label}`, lines)),
  ];
  const legend =
    '+ row after, - row before, &gt; outside request, * arbitrary value; differences are marked';

  const header = [
    `<p class="${severity}">${severity} <code>${escapeMarkup(id)}</code></p>`,
    `<h1>${withCode(headlineOf(finding))}</h1>`,
    harm && `<p>${withCode(title)}.</p>`,
    ...describeCode(finding).map((line) => `<p><b>Code.</b> ${withCode(line)}</p>`),
    ...(finding.furtherDifferences ?? []).map((line) => `<p><b>Differs.</b> ${withCode(line)}</p>`),
    remedy && `<p><b>Remedy.</b> ${withCode(remedy)}</p>`,
    `<pre>${escapeMarkup(replay)}</pre>`,
    steps.length > 0 &&
      `<h2>Calls <small>the diagram shows those in bold</small></h2><ul>${steps.join('')}</ul>`,
    found.length > 0 &&
      `<h2>Rows <small>${legend}</small></h2><div class="results">${results.join('')}</div>`,
  ];
  return pageOf(id, header.filter(Boolean).join('\n'), story);
}

function resultOf(heading: string, lines: readonly ReportDiffLine[]): string {
  const rows = lines.map(({ text, differs }) =>
    differs ? `<mark>${escapeMarkup(text)}</mark>` : escapeMarkup(text),
  );
  return `<section><h3>${escapeMarkup(heading)}</h3><pre>${rows.join('</pre><pre>')}</pre></section>`;
}

/**
 * Returns an HTML page with a sequence diagram, in which each event can be expanded to show its full content.
 */
function pageOf(title: string, header: string, story: readonly RunLogEvent[]): string {
  const events = story.slice(0, limits.pageEventsMax);
  const names = new Set(events.flatMap(({ from, to }) => [from, to ?? from]));
  const rank = (name: string): number => ['gateway', 'client'].indexOf(name);
  const lanes = [...names].sort((a, b) => rank(b) - rank(a) || a.localeCompare(b));
  const labels = labelsOf(events);
  const rest = story.length - events.length;

  const rows = events.map(({ atMs, type, from, to = from, text, detail }, index) => {
    // Each lane of the diagram is two grid columns wide, with its lifeline between them.
    const start = 2 * lanes.indexOf(from) + 3;
    const end = 2 * lanes.indexOf(to) + 3;
    const columns =
      start === end ? `${start - 1} / ${end + 1}` : `${Math.min(start, end)} / ${Math.max(start, end)}`;
    const direction = start === end ? '' : start < end ? 'right' : 'left';
    return (
      `<div class="row" id="e${index}"><time>${(atMs / 1_000).toFixed(3)} s</time>` +
      `<details class="${type} ${direction}" style="grid-column: ${columns}">` +
      `<summary>${labels[index]}</summary><pre>${escapeMarkup(detail || text)}</pre></details></div>`
    );
  });

  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${escapeMarkup(title)}</title><style>${reportStylesheet}</style>
<header>${header}<h2>What happened <small>click an event to see all of it</small></h2></header>
<main style="--lanes: ${lanes.length}">
<div class="row lanes"><time></time>
${lanes.map((name) => `<span>${escapeMarkup(name)}</span>`).join('')}</div>
${rows.join('\n')}
</main>${rest > 0 ? `<footer>${rest} later events are left out.</footer>` : ''}
</html>\n`;
}

/** Numbers the requests, and labels each read and commit with the requests that its process was serving. */
function labelsOf(events: readonly RunLogEvent[]): string[] {
  let open: { readonly request: RunLogEvent; readonly name: string }[] = [];
  let count = 0;
  let innerCount = 0;

  return events.map((event) => {
    const { type, from, to } = event;
    const text = escapeMarkup(
      shortenIds(event.text.slice(0, 4 * limits.storyWidth)).slice(0, limits.storyWidth),
    );
    const served = open.filter(({ request }) => request.to === from);

    if (type === 'request' && /^[A-Z]+ \//.test(text)) {
      // Only the client's requests have whole numbers, so that they match the list of calls.
      const isCall = from === 'client';
      if (isCall) count += 1;
      innerCount = isCall ? 0 : innerCount + 1;

      const number = isCall ? `#${count}` : `#${count}.${innerCount}`;
      open.push({ request: event, name: `${number} ${text.split(/[ ?]/, 2).join(' ')}` });
      return `<span><b>${number}</b> ${text}</span>`;
    }
    if (type === 'response') {
      const answered = served.find(
        ({ request }) => request.from === to && request.exchange === event.exchange,
      );
      open = open.filter((each) => each !== answered);
    }
    if (type === 'fault' && text.startsWith('crashes'))
      open = open.filter((each) => !served.includes(each));
    if (type !== 'read' && type !== 'commit') return `<span>${text}</span>`;

    const cause =
      served.length === 0 ? 'in the background' : `during ${served.map(({ name }) => name).join(', ')}`;
    return `<span>${text}</span><small>${cause}</small>`;
  });
}
