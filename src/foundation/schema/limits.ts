/** Bounds of validation and of conversion to JSON. */
export const limits = {
  /** Problems reported for one value, and the characters of each: they may be sent to a client. */
  problemsMax: 100,
  textLengthMax: 300,
  /** Levels of nesting in a value. */
  depthMax: 1_000,
  /** Levels that are copied without looking for a circular reference. */
  plainDepthMax: 12,
  /** Validations of one value to find its dates. A further one is needed for each stage of a pipe. */
  dateRoundsMax: 8,
  /** Distinct fields that are each removed in turn, to see whether the schema reads them. */
  fieldTrialsMax: 100,
} as const;
