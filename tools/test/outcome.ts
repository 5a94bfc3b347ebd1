/** The result of a test run. Remarks are printed at its end, one line each. */
export interface TestRunOutcome {
  readonly passed: number;
  readonly failed: number;
  readonly remarks: readonly string[];
}

/** Sums the outcomes. A run without any test counts as a failure. */
export function sumTestRunOutcomes(outcomes: readonly TestRunOutcome[]): TestRunOutcome {
  const passed = outcomes.reduce((sum, outcome) => sum + outcome.passed, 0);
  const failed = outcomes.reduce((sum, outcome) => sum + outcome.failed, 0);
  const remarks = outcomes.flatMap((outcome) => outcome.remarks);
  return passed + failed === 0
    ? { passed, failed: 1, remarks: [...remarks, 'No test ran.'] }
    : { passed, failed, remarks };
}

/** The line that ends every run. */
export function formatTestSummaryLine({ passed, failed }: TestRunOutcome): string {
  return `${passed} passed, ${failed} failed`;
}
