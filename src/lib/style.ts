/** Adds colours to text. It changes nothing if the output is not a terminal, or if NO_COLOR is set. */
export interface Style {
  good(text: string): string;
  /** For states that need attention: behind, paused, degraded. */
  caution(text: string): string;
  bad(text: string): string;
  dim(text: string): string;
  bold(text: string): string;
}

const same = (text: string): string => text;

export const plain: Style = { good: same, caution: same, bad: same, dim: same, bold: same };
