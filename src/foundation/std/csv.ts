/**
 * The source of a regular expression that matches the start of a CSV cell that a spreadsheet would evaluate
 * as a formula. A leading apostrophe prevents that. Some East Asian editions also evaluate the full-width
 * signs. It is a string so that SQL can use it too: a build may rewrite a literal with escapes that DuckDB
 * cannot read.
 */
export const csvFormulaStartSource: string = '^(\\s*[=+\\-@＝＋－＠]|[\\t\\r\\n])';
