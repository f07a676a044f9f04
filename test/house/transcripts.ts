/** The lines of `shown` that `output` lacks, or has in another order. In a line, `…` stands for any text. */
export function missingLines(shown: string, output: string): string[] {
  const printed = output.split('\n').map((line) => line.trim());
  let from = 0;
  return shown.split('\n').filter((line) => {
    const parts = line.split('…').map((part) => part.trim());
    if (parts.join('') === '') return false;
    const pattern = new RegExp(
      `^${parts.map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('.*')}$`,
    );
    const at = printed.findIndex((candidate, i) => i >= from && pattern.test(candidate));
    from = Math.max(from, at + 1);
    return at < 0;
  });
}

/** Each command of a `console` block, with the output below it. */
export function splitTranscript(block: string): { line: string; shown: string }[] {
  return [...block.matchAll(/^\$ (.+)\n((?:(?!\$ ).*\n)*)/gm)].map(([, line, shown]) => ({
    line: line!,
    shown: shown!,
  }));
}
