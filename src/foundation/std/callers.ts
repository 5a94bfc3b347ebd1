/** @internal Whether a value is a list of service names, in which `*` stands for every service. */
export const areCallers = (value: unknown): boolean =>
  Array.isArray(value) &&
  value.every((name) => typeof name === 'string' && /^(\*|[a-z][a-z\d-]*)$/.test(name));
