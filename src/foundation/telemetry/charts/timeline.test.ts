import { expect, it } from 'vitest';
import { formatNumber } from './scale.ts';
import { drawTimeline, type Timeline } from './timeline.ts';

const timeline: Timeline = {
  title: 'Latency',
  description: 'What it shows.',
  yLabel: 'ms',
  durationS: 2,
  series: [
    {
      name: 'orders',
      points: [
        { atS: 0, value: 1 },
        { atS: 0.02, value: 10 },
        { atS: 0.04, value: 100 },
      ],
    },
  ],
  events: [{ name: 'leader killed', atS: [0.02] }],
  sections: [
    { startS: 0, label: ['p 0.5', 'cache on'] },
    { startS: 1.9, label: ['cache off'] },
  ],
};

const pointsIn = (svg: string): number[][] =>
  (/<polyline points="([^"]*)"/.exec(svg)?.[1] ?? '')
    .split(' ')
    .map((point) => point.split(',').map(Number));

it('plots values on a logarithmic axis and time on a linear one', () => {
  const [[x0 = 0, y0 = 0] = [], [x1 = 0, y1 = 0] = [], [x2 = 0, y2 = 0] = []] = pointsIn(
    drawTimeline(timeline),
  );
  expect(x1 - x0).toBeCloseTo(x2 - x1, 0);
  expect(y0 - y1).toBeCloseTo(y1 - y2, 0);
  expect(y0 - y1).toBeGreaterThan(50);
});

it('draws a labelled marker at the time of an event', () => {
  const svg = drawTimeline(timeline);
  const [, [x] = []] = pointsIn(svg);
  expect(svg).toContain(`<path d="M${x} 112v190"`);
  expect(svg).toContain('>leader killed</text>');
});

it('labels only the sections that are wide enough', () => {
  const svg = drawTimeline(timeline);
  expect(svg).toContain('>cache on</text>');
  expect(svg).not.toContain('cache off');
});

const runsIn = (svg: string): string[][] =>
  [...svg.matchAll(/<polyline points="([^"]*)"/g)].map(([, all = '']) => all.split(' '));

it('joins sparse, regular samples, and breaks the line at a missing one', () => {
  const points = [0, 0.5, 1, 1.5, 2.5, 3].map((atS) => ({ atS, value: 1 }));
  const svg = drawTimeline({ ...timeline, durationS: 25, series: [{ name: 'orders', points }] });
  expect(runsIn(svg).map((each) => each.length)).toEqual([4, 2]);
});

it('breaks the line at a gap, and draws an isolated point as a dot', () => {
  const points = [0, 0.02, 1, 1.5, 1.52].map((atS) => ({ atS, value: 1 }));
  const runs = runsIn(drawTimeline({ ...timeline, series: [{ name: 'orders', points }] }));
  expect(runs.map((each) => each.length)).toEqual([2, 2, 2]);
  expect(runs[1]?.[0]).toBe(runs[1]?.[1]);
});

it('draws a series without points', () => {
  const svg = drawTimeline({ ...timeline, series: [{ name: 'orders', points: [] }] });
  expect(svg).toContain('>orders</text>');
  expect(svg).not.toMatch(/NaN|Infinity/);
});

it('formats numbers with two significant digits below ten, and whole above', () => {
  expect([0, 0.05, 0.314, 3.14, 31.4, 3_140].map(formatNumber)).toEqual([
    '0',
    '0.05',
    '0.31',
    '3.1',
    '31',
    '3,140',
  ]);
});
