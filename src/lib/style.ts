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

/** Asks for the text that a lab shows beside its picture: without colours, and without the parts that only a script needs. */
export const briefStyle: Style = { ...plain };

export function isBrief(style: Style): boolean {
  return style === briefStyle;
}
