import { limits } from '../limits.ts';
import type { Attributes } from './metric.ts';

/** A monotonically increasing count. */
export class Counter {
  value = 0;

  add(amount = 1): void {
    this.value += amount;
  }
}

/** Counts values by fixed buckets: recording one costs a few comparisons. */
export class Histogram {
  readonly buckets: Float64Array;
  sum = 0;
  readonly #bounds: readonly number[];

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.buckets = new Float64Array(bounds.length + 1);
  }

  record(value: number): void {
    const bounds = this.#bounds;
    let bucket = 0;
    while (bucket < bounds.length && value > (bounds[bucket] as number)) bucket++;
    (this.buckets[bucket] as number)++;
    this.sum += value;
  }
}

/** The value of an attribute. Undefined omits the attribute from the series. */
export type AttributeValue = string | number | undefined;

/** A node in the tree of attribute values. It caches the last lookup, because values mostly repeat. */
class Branch<Series> {
  series: Series | undefined;
  #all: Map<AttributeValue, Branch<Series>> | undefined;
  #lastValue: AttributeValue;
  #last: Branch<Series> | undefined;

  next(value: AttributeValue): Branch<Series> | undefined {
    if (value !== this.#lastValue || this.#last === undefined) {
      this.#lastValue = value;
      this.#last = this.#all?.get(value);
    }
    return this.#last;
  }

  grow(value: AttributeValue): Branch<Series> {
    const branch = new Branch<Series>();
    this.#all ??= new Map();
    this.#all.set(value, branch);
    return branch;
  }
}

/**
 * The series of one metric, found by attribute values in order. It costs one lookup per value and no
 * allocation, so it can be on the hot path.
 */
export class Family<Series> {
  readonly #attributes: readonly string[];
  readonly #make: () => Series;
  readonly #root = new Branch<Series>();
  readonly #all: (readonly [Attributes, Series])[] = [];
  #overflow: Series | undefined;

  constructor(attributes: readonly string[], make: () => Series) {
    this.#attributes = attributes;
    this.#make = make;
  }

  /**
   * Returns the series for these attribute values. Beyond `seriesMax` combinations, all further ones share
   * one overflow series, as in OpenTelemetry.
   */
  of(...values: readonly AttributeValue[]): Series {
    let branch: Branch<Series> | undefined = this.#root;
    for (let index = 0; index < values.length; index++) branch = branch?.next(values[index]);
    return branch?.series ?? this.#add(...values);
  }

  all(): readonly (readonly [Attributes, Series])[] {
    return this.#overflow === undefined ? this.#all : [...this.#all, [overflowing, this.#overflow]];
  }

  #add(...values: readonly AttributeValue[]): Series {
    if (this.#all.length >= limits.seriesMax) {
      this.#overflow ??= this.#make();
      return this.#overflow;
    }
    const end = values.reduce((branch, value) => branch.next(value) ?? branch.grow(value), this.#root);
    end.series = this.#make();
    this.#all.push([metricAttributesOf(this.#attributes, values), end.series]);
    return end.series;
  }
}

const overflowing: Attributes = { 'otel.metric.overflow': true };

export function metricAttributesOf(
  names: readonly string[],
  values: readonly AttributeValue[],
): Attributes {
  const attributes: Record<string, string | number> = {};
  for (const [index, name] of names.entries()) {
    const value = values[index];
    if (value !== undefined) attributes[name] = value;
  }
  return attributes;
}
