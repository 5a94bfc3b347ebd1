/**
 * @internal Returns the time within which two signals count as one. npm and the launcher of `holdfast`
 * pass on a signal that the terminal has already sent to the whole process group.
 */
export function repeatedInterruptMs(variables: Readonly<Record<string, string | undefined>>): number {
  const hasLauncher =
    variables.npm_lifecycle_event !== undefined || variables.HOLDFAST_LAUNCHER !== undefined;
  return hasLauncher ? 300 : 30;
}
