/** Periodic work is drawn to multiples of these times. The longest one that divides its period applies. */
const gridsMs = [1_000, 500, 250] as const;
const shortestGridMs = Math.min(...gridsMs);

/** Work that is further from the grid than this share of its period reaches it in several rounds. */
const advanceShareMax = 0.2;

/** Shortens a period that begins at `machineMs`, so that it ends on the grid or closer to it. */
export function alignToGrid(periodMs: number, machineMs: number): number {
  // A caller may pass what remains of its period, which is slightly less than a multiple of the grid.
  const nominalMs = Math.round(periodMs / shortestGridMs) * shortestGridMs;
  const gridMs = gridsMs.find((each) => nominalMs % each === 0);
  const advanceMsMax = periodMs * advanceShareMax;
  if (gridMs === undefined || Math.abs(periodMs - nominalMs) > advanceMsMax) return periodMs;

  return periodMs - Math.min((machineMs + periodMs) % gridMs, advanceMsMax);
}
