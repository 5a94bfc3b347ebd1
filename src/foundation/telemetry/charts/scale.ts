/** Returns a tick interval of 1, 2 or 5 times a power of ten, for about five ticks up to `most`. */
export function axisTickInterval(most: number): number {
  if (most <= 0) return 1;
  const rough = most / 5;
  const power = 10 ** Math.floor(Math.log10(rough));
  const factor = [1, 2, 5].find((each) => each * power >= rough * (1 - 1e-9)) ?? 10;
  return factor * power;
}

/** Formats a number: whole from ten upwards, and with two significant digits below that. */
export function formatNumber(value: number): string {
  const precision = Math.abs(value) < 10 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: 0 };
  return value.toLocaleString('en', precision);
}
