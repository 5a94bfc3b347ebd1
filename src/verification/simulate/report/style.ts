/** The style sheet of an HTML report. */
export const reportStylesheet = `
:root {
  color-scheme: light dark;
  --line: #8886;
  --muted: light-dark(#595959, #aaa);
  --fault: light-dark(#b3261e, #ff8a80);
  --commit: light-dark(#17663a, #7ddba3);
  --read: light-dark(#1a56a8, #9cc2ff);
}
body { font: 14px/1.45 system-ui, sans-serif; margin: 1.5rem auto; padding: 0 1.5rem; max-width: 90rem; }
h1 { font-size: 1.35rem; margin: .2rem 0 .6rem; overflow-wrap: anywhere; }
h2 { font-size: 1rem; margin: 1.2rem 0 .4rem; }
pre, code { font: .92em/1.5 ui-monospace, monospace; white-space: pre-wrap; overflow-wrap: anywhere; }
pre, ol, p { margin: .3rem 0; }
h1 code { background: #8882; border-radius: .2rem; padding: 0 .2rem; }
a, .failure { color: var(--fault); }
small { color: var(--muted); font-size: .9em; font-weight: 400; }

.results { display: grid; grid-template-columns: repeat(auto-fit, minmax(18rem, 1fr)); gap: .8rem; }
.results section { border: 1px solid var(--line); border-top: 3px solid var(--commit); padding: .5rem .7rem; }
.results section:first-child { border-top-color: var(--fault); }
.results h3 { font-size: 1em; margin: 0; }
.results pre { padding-left: 2ch; text-indent: -2ch; }
mark { background: light-dark(#ffe9a8, #5c4a00); color: inherit; font-weight: 600; }

main {
  min-width: calc(5rem + 8rem * var(--lanes));
  background: linear-gradient(90deg, transparent calc(50% - 1px), var(--line) 0 50%, transparent 0)
    right / calc((100% - 5rem) / var(--lanes)) 100%;
}
.row { display: grid; grid-template-columns: 5rem repeat(calc(2 * var(--lanes)), minmax(4rem, 1fr)); }
.lanes { position: sticky; top: 0; z-index: 1; background: Canvas; border-bottom: 1px solid var(--line); }
.lanes span { grid-column: span 2; padding: .4rem 0; font-weight: 600; text-align: center; }
time { background: Canvas; color: var(--muted); font-variant-numeric: tabular-nums; padding-top: .3rem; }

details { min-width: 0; margin: .2rem 0; }
details pre { background: Canvas; border: 1px solid var(--line); padding: .5rem; }
summary { position: relative; display: block; cursor: pointer; padding: 0 .5rem; text-align: center; }
summary span { display: block; overflow: hidden; overflow-wrap: anywhere; max-height: 2.9em; }
.request summary { border-bottom: 1.5px solid; }
.response summary { border-bottom: 1.5px dashed; }
:is(.right, .left) summary::after { content: ''; position: absolute; bottom: -6px; border: 5px solid #0000; }
.right summary::after { right: -5px; border-left: 9px solid; }
.left summary::after { left: -5px; border-right: 9px solid; }
:is(.fault, .read, .commit, .note) summary { background: Canvas; border: 1px solid; border-radius: .3rem; }
:is(.fault, .read, .commit) summary span { max-height: none; }
.fault { color: var(--fault); font-weight: 600; }
.read { color: var(--read); }
.commit { color: var(--commit); }
.note { color: var(--muted); }`;
