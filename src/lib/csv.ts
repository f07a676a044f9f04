/** Rows as CSV, without a newline at the end. */
export function formatCsv(rows: readonly (readonly string[])[]): string {
  return rows.map((row) => row.map(quoteCell).join(',')).join('\n');
}

/**
 * A spreadsheet runs a cell that begins with one of `= + - @` as a formula, unless an apostrophe stands before it. In
 * many countries it also begins a new cell at a semicolon.
 */
function quoteCell(text: string): string {
  const safe = text.replaceAll(/(^|;)(?=[\s"]*[=+\-@])/g, "$1'");
  return /[",;\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
