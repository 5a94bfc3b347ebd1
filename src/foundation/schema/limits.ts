/** Bounds of validation and of conversion to JSON. */
export const limits = {
  /**
   * The maximum number of problems reported for one value, and the maximum length of each. They are limited
   * because they may be sent to a client.
   */
  problemsMax: 100,
  textLengthMax: 300,
  /** The maximum nesting depth of a value. */
  depthMax: 1_000,
} as const;

/** Bounds of repeated validation. They stand apart so that browser bundles leave them out. */
export const validationLimits = {
  /** The nesting depth up to which values are copied without a check for circular references. */
  plainDepthMax: 12,
  /** The most characters of JSON that describe which parts of a stored value are transformed. */
  transformMarksLengthMax: 64 * 1024,
  /**
   * The maximum number of times that one value is validated in order to find its dates. Each stage of a pipe
   * needs one more.
   */
  dateRoundsMax: 8,
  /**
   * The maximum number of distinct fields that are removed one at a time, to test whether the schema reads
   * them.
   */
  fieldTrialsMax: 100,
} as const;
