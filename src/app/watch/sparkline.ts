import type { Glyphs } from './glyphs.ts';

/**
 * Draws one character for each value. Only 0 has the lowest bar, so even the smallest lag is visible. The heights are
 * logarithmic, so that 3 is visible beside 3000. An unknown value is a blank.
 */
export function sparkline(values: readonly (number | null)[], peak: number, { bars }: Glyphs): string {
  const steps = bars.length - 1;
  return values
    .map((value) => {
      if (value === null) return ' ';
      if (value <= 0) return bars[0]!;
      const share = peak <= 1 ? 1 : Math.log(value + 1) / Math.log(peak + 1);
      return bars[Math.min(steps, Math.max(1, Math.round(share * steps)))]!;
    })
    .join('');
}

export function peakOf(series: Iterable<readonly (number | null)[]>): number {
  let peak = 0;
  for (const values of series) for (const value of values) peak = Math.max(peak, value ?? 0);
  return peak;
}
