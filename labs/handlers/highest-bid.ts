// oxlint-disable import/no-default-export -- replab calls the default export.

/** Resolves concurrent bids: the highest one wins. */
export default function pickHighestBid(versions: { value: string }[]): string {
  const bids = versions.map(({ value }) => Number(value));
  if (bids.some(Number.isNaN)) throw new Error('a bid must be a number');
  return String(Math.max(...bids));
}
