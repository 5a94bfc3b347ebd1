import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { escapeMarkup } from '../../foundation/std/index.ts';
import { loadCharts } from '../../foundation/telemetry/index.ts';
import type { DrillReport } from '../../operations/control/index.ts';
import { drillPlotsOf } from './plots.ts';
import { type DrillCheckOutcome, drillCheckOutcomeOf, drillStatsText } from './verdict.ts';

/**
 * Stores the latest report of a drill and system as HTML and JSON, and resolves to the HTML file's path. If
 * that fails it rejects and leaves no report, since an older report would be mistaken for the new one.
 */
export async function writeDrillReport(dataFolder: string, report: DrillReport): Promise<string> {
  const folder = join(dataFolder, 'drills');
  const name = `${report.system}-${report.drill}`;
  const { drawTimeline } = await loadCharts();
  mkdirSync(folder, { recursive: true });
  const pictures = drillPlotsOf(report).map((plot) => {
    // Each chart is a separate document, because two inline SVGs would share their ids.
    const source = Buffer.from(drawTimeline(plot)).toString('base64');
    return `<img alt="${escapeMarkup(plot.description)}" src="data:image/svg+xml;base64,${source}">`;
  });
  const page = join(folder, `${name}.html`);
  replaceAll({
    [page]: pageOf(report, pictures),
    [join(folder, `${name}.json`)]: `${JSON.stringify(report, undefined, 2)}\n`,
  });
  return page;
}

/** Replaces the files atomically, or removes them if that fails. */
function replaceAll(texts: Readonly<Record<string, string>>): void {
  const files = Object.keys(texts);
  try {
    for (const [file, text] of Object.entries(texts)) writeFileSync(`${file}.new`, text);
    for (const file of files) renameSync(`${file}.new`, file);
  } catch (error) {
    for (const file of files) for (const each of [file, `${file}.new`]) rmSync(each, { force: true });
    throw error;
  }
}

const style = `
  :root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
  body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem; }
  h1 { font-size: 1.4rem; margin-bottom: 0; }
  h2 { font-size: 1.1rem; }
  p::first-letter { text-transform: uppercase; }
  img { width: 100%; margin-top: 1.5rem; }
  table { border-collapse: collapse; }
  th, td { text-align: left; vertical-align: top; padding: 0.2rem 1.5rem 0.2rem 0; font-weight: normal; }
  pre { margin: 0.3rem 0; white-space: pre-wrap; font-size: 0.85rem; }
  td pre { white-space: pre; }
  .kept { color: light-dark(#1a7f37, #57c26b); }
  .broken { color: light-dark(#c62828, #ff8a80); font-weight: 600; }
  .not-judged { color: light-dark(#8c5400, #f0b657); font-weight: 600; }
  /* Charts are drawn on white, so dark mode inverts their lightness and keeps their hues. */
  @media (prefers-color-scheme: dark) { img { filter: invert(0.93) hue-rotate(180deg); } }
`;

function pageOf(report: DrillReport, plots: readonly string[]): string {
  const { drill, system, summary, startedAt, ok, checks, steps, firstErrors } = report;
  const title = `${drill} of ${system}`;
  const checkRows = checks.map((check) => {
    const { outcome, why } = drillCheckOutcomeOf(check);
    const word = mark(outcome, outcome);
    const lines = why.length === 0 ? '' : `<pre>${escapeMarkup(why.join('\n'))}</pre>`;
    return `<tr><th scope="row">${escapeMarkup(check.name)}</th><td>${word}${lines}</td></tr>`;
  });
  const stepRows = steps.map(
    ({ atS, text }) => `<tr><td>${atS.toFixed(1)} s</td><td>${escapeMarkup(text)}</td></tr>`,
  );
  const errors =
    firstErrors.length === 0
      ? []
      : ['<h2>First errors</h2>', `<pre>${escapeMarkup(firstErrors.join('\n'))}</pre>`];
  return [
    '<!doctype html>',
    '<html lang="en">',
    `<head><meta charset="utf-8"><title>${escapeMarkup(title)}</title><style>${style}</style></head>`,
    '<body>',
    `<h1>${escapeMarkup(title)}: ${ok ? mark('kept', 'passed') : mark('broken', 'failed')}</h1>`,
    `<p>${escapeMarkup(summary)}. ${escapeMarkup(startedAt)}</p>`,
    `<p>${escapeMarkup(drillStatsText(report))}</p>`,
    `<table>${checkRows.join('\n')}</table>`,
    ...plots,
    '<h2>Timeline</h2>',
    `<table>${stepRows.join('\n')}</table>`,
    ...errors,
    '</body>',
    '</html>',
    '',
  ].join('\n');
}

function mark(outcome: DrillCheckOutcome, word: string): string {
  return `<span class="${outcome.replace(' ', '-')}">${word}</span>`;
}
