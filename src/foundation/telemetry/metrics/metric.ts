/** The attributes of a series, named by OpenTelemetry's semantic conventions where possible. */
export type Attributes = Readonly<Record<string, string | number | boolean>>;

export interface MetricInfo {
  /** The metric's dot-separated name, such as `http.server.request.duration`. */
  readonly name: string;
  /** A UCUM unit: `s`, `By`, `1`, `{request}`. */
  readonly unit: string;
  readonly description: string;
}

export interface MetricValuePoint {
  readonly attributes: Attributes;
  readonly value: number;
}

export interface HistogramMetricPoint {
  readonly attributes: Attributes;
  /** How many values were in each bucket; the last is for those above all bounds. */
  readonly buckets: readonly number[];
  readonly sum: number;
}

/** A snapshot of a metric. Counters and histograms count from the start of the process. */
export type Metric = MetricInfo &
  (
    | { readonly kind: 'counter' | 'gauge'; readonly points: readonly MetricValuePoint[] }
    | {
        readonly kind: 'histogram';
        /** Upper bounds of the buckets, each bound included. */
        readonly bounds: readonly number[];
        readonly points: readonly HistogramMetricPoint[];
      }
  );
