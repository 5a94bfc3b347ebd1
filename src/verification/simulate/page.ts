import { limits } from './limits.ts';
import type { StoryEvent } from './world.ts';

const style = `
:root { color-scheme: light dark; --line: #8886; --fault: light-dark(#b3261e, #ff8a80); --commit:
  light-dark(#17663a, #7ddba3); }
body { font: 14px/1.4 system-ui, sans-serif; margin: 1.5rem; }
h1 { font-size: 1.3rem; } pre { white-space: pre-wrap; overflow-wrap: anywhere; margin: .3rem 0; }
a { color: var(--fault); }
.row { display: grid; grid-template-columns: 5rem repeat(calc(2 * var(--lanes)), minmax(4rem, 1fr)); }
.lanes { position: sticky; top: 0; z-index: 1; background: Canvas; font-weight: 600; text-align: center;
  border-bottom: 1px solid var(--line); }
.lanes span { grid-column: span 2; padding: .4rem 0; overflow-wrap: anywhere; }
main { min-width: calc(5rem + 8rem * var(--lanes)); background: linear-gradient(90deg, transparent
  calc(50% - 1px), var(--line) 0 50%, transparent 0)
right / calc((100% - 5rem) / var(--lanes)) 100%; }
time { background: Canvas; color: GrayText; font-variant-numeric: tabular-nums; padding-top: .3rem; }
details { min-width: 0; margin: .2rem 0; }
summary { position: relative; display: block; cursor: pointer; padding: 0 .5rem; white-space: nowrap; }
summary span { display: block; overflow: hidden; text-overflow: ellipsis; }
details pre { background: Canvas; border: 1px solid var(--line); padding: .5rem; }
.request summary, .response summary { border-bottom: 1.5px solid; text-align: center; }
.response summary { border-bottom-style: dashed; }
.right summary::after, .left summary::after { content: ''; position: absolute; bottom: -6px; border: 5px
  solid transparent; }
.right summary::after { right: -5px; border-left: 9px solid; } .left summary::after { left: -5px;
  border-right: 9px solid; }
.fault summary, .commit summary, .note summary { background: Canvas; border: 1px solid; border-radius:
  .3rem; white-space: normal; text-align: center; }
.fault { color: var(--fault); font-weight: 600; } .commit { color: var(--commit); } .note { color:
  GrayText; }
.note summary span { max-height: 4.2em; }`;

const escaped = (text: string): string =>
  text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

/** Returns a sequence diagram of the run as one HTML file. Each event opens to its whole content. */
export function pageOf(
  title: string,
  reason: string,
  advice: string,
  story: readonly StoryEvent[],
): string {
  const events = story.slice(0, limits.pageEventsMax);
  const names = new Set(events.flatMap(({ from, to }) => [from, to ?? from]));
  const rank = (name: string): number => ['gateway', 'client'].indexOf(name);
  const lanes = [...names].sort((a, b) => rank(b) - rank(a) || a.localeCompare(b));
  const rows = events.map(({ atMs, type, from, to = from, text, detail }, index) => {
    // A lane is two columns wide, and its line is between them.
    const [start, end] = [2 * lanes.indexOf(from) + 3, 2 * lanes.indexOf(to) + 3];
    const columns =
      start === end ? `${start - 1} / ${end + 1}` : `${Math.min(start, end)} / ${Math.max(start, end)}`;
    const direction = start === end ? '' : start < end ? 'right' : 'left';
    return (
      `<div class="row" id="e${index}"><time>${(atMs / 1_000).toFixed(3)} s</time>` +
      `<details class="${type} ${direction}" style="grid-column: ${columns}">` +
      `<summary><span>${escaped(text.slice(0, limits.storyWidth))}</span></summary>` +
      `<pre>${escaped(detail || text)}</pre></details></div>`
    );
  });
  const faults = events.flatMap(({ type, from, text }, index) =>
    type === 'fault'
      ? `<li><a href="#e${Math.max(0, index - 3)}">${escaped(`${from} ${text}`)}</a></li>`
      : [],
  );
  const rest = story.length - events.length;
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${title}</title><style>${style}</style>
<header><h1>${title}</h1><pre>${escaped(reason)}</pre><ol>${faults.join('')}</ol>
<p>${escaped(advice)} Click an event to see all of it.</p></header>
<main style="--lanes: ${lanes.length}">
<div class="row lanes"><time></time>${lanes.map((name) => `<span>${escaped(name)}</span>`).join('')}</div>
${rows.join('\n')}
</main>${rest > 0 ? `<footer>${rest} later events are left out.</footer>` : ''}
</html>\n`;
}
