import { describe, expect, it } from 'vitest';
import { drawLineChart, type LineChart } from './line-chart.ts';
import { axisTickInterval } from './scale.ts';

const chart = (values: readonly (readonly number[])[], hasOneScale = false): LineChart => ({
  title: 'Size & <weight>',
  description: 'What it shows.',
  rows: [
    {
      yLabel: 'bytes',
      series: ['mean', 'max'].slice(0, values.length),
      hasOneScale,
      panels: [
        { xLabel: 'replicas', places: ['3', '9'], values },
        { xLabel: 'clients', places: ['10', '100'], values: values.map((line) => line.map(() => 10)) },
      ],
    },
  ],
});

/** Returns the coordinates of each line's points. */
function linesIn(svg: string): { readonly x: number; readonly y: number }[][] {
  return [...svg.matchAll(/<polyline points="([^"]+)"/g)].map(([, points = '']) =>
    points.split(' ').map((point) => {
      const [x, y] = point.split(',').map(Number) as [number, number];
      return { x, y };
    }),
  );
}

/** Returns the point labels at this x position, from bottom to top. */
function textsIn(svg: string, x: number): string[] {
  const found = [...svg.matchAll(/<text x="([\d.]+)" y="([\d.]+)"[^>]*paint-order[^>]*>([^<]+)</g)];
  return found
    .filter((match) => Number(match[1]) === x)
    .sort((one, other) => Number(other[2]) - Number(one[2]))
    .map((match) => match[3] as string);
}

describe('a chart', () => {
  it('has an accessible title and description, and its own background', () => {
    const svg = drawLineChart(chart([[1, 2]]));
    expect(svg).toContain('role="img"');
    expect(svg).toContain('<title id="title">Size &#38; &#60;weight&#62;</title>');
    expect(svg).toContain('<desc id="description">What it shows.</desc>');
    expect(svg).toMatch(/<rect width="960" height="\d+" rx="8" fill="#ffffff"/);
    expect(svg.match(/aria-labelledby="([^"]+)"/)?.[1]).toBe('title description');
  });

  it('scales values linearly from zero, and spaces points evenly', () => {
    const [[zero, one, two] = []] = linesIn(drawLineChart(chart([[0, 100, 200]])));
    const height = (point = { x: 0, y: 0 }): number => (zero?.y ?? 0) - point.y;
    expect(height(one)).toBeGreaterThan(0);
    expect(height(two)).toBeCloseTo(2 * height(one), 0);
    expect((two?.x ?? 0) - (one?.x ?? 0)).toBeCloseTo((one?.x ?? 0) - (zero?.x ?? 0), 0);
  });

  it('scales each panel separately unless hasOneScale is set', () => {
    const heightOf10 = (hasOneScale: boolean): number => {
      const [first, second] = linesIn(drawLineChart(chart([[0, 1_000]], hasOneScale)));
      return (first?.[0]?.y ?? 0) - (second?.[0]?.y ?? 0);
    };
    expect(heightOf10(false)).toBeGreaterThan(100);
    expect(heightOf10(true)).toBeLessThan(5);
  });

  it('names both axes with their ticks, and every line', () => {
    const svg = drawLineChart(
      chart([
        [3_000, 4_000],
        [5_000, 6_000],
      ]),
    );
    for (const text of ['bytes', 'replicas', 'clients', '>3<', '>100<', '>2,000<', 'mean', 'max']) {
      expect(svg).toContain(text);
    }
  });
});

describe('a panel', () => {
  it('draws the range of a value as a bar, on a scale that has room for it', () => {
    const [row] = chart([[10, 20]]).rows;
    const panel = { ...row.panels[0], ranges: [[{ low: 10, high: 400 }, undefined]] };

    const svg = drawLineChart({ ...chart([]), rows: [{ ...row, panels: [panel] }] });

    const [[{ x, y }]] = linesIn(svg);
    expect(svg.match(/d="M[\d. ]+V/g)).toEqual([`d="M${x} ${y}V`]);
    expect(svg).toContain('>400<');
  });

  it('omits missing values and shows its title', () => {
    const [row] = chart([[Number.NaN, 5]]).rows;
    const [panel] = row?.panels ?? [];
    if (row === undefined || panel === undefined) expect.fail('a panel');
    const titled = { ...chart([]), rows: [{ ...row, panels: [{ ...panel, title: 'lookups' }] }] };
    const svg = drawLineChart(titled);
    expect(linesIn(svg)[0]).toHaveLength(1);
    expect(svg).toContain('>lookups</text>');
    expect(svg).not.toContain('NaN');
  });
});

describe('point labels', () => {
  const labelsAt = (place: number, values: readonly (readonly number[])[]): string[] => {
    const svg = drawLineChart(chart(values));
    return textsIn(svg, linesIn(svg)[0]?.[place]?.x ?? 0);
  };

  it('are shown for every point, even where points overlap', () => {
    expect(
      labelsAt(0, [
        [100, 100],
        [900, 101],
      ]),
    ).toEqual(['100', '900']);
    expect(
      labelsAt(1, [
        [100, 100],
        [900, 101],
      ]),
    ).toEqual(['100', '101']);
  });

  it('show equal values only once', () => {
    expect(
      labelsAt(1, [
        [0, 46],
        [900, 46],
      ]),
    ).toEqual(['46']);
  });

  it('do not overlap when values are close', () => {
    const svg = drawLineChart(
      chart([
        [0, 100],
        [900, 101],
      ]),
    );
    const heights = [...svg.matchAll(/y="([\d.]+)"[^>]*paint-order[^>]*>10[01]</g)].map((match) =>
      Number(match[1]),
    );
    expect(heights).toHaveLength(2);
    expect(Math.abs((heights[0] ?? 0) - (heights[1] ?? 0))).toBeGreaterThanOrEqual(12);
  });
});

it('axisTickInterval picks 1, 2 or 5 times a power of ten', () => {
  expect([0, 0.5, 7, 46, 100, 299, 6_939, 99_214].map(axisTickInterval)).toEqual([
    1, 0.1, 2, 10, 20, 100, 2_000, 20_000,
  ]);
});
