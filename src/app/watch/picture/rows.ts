/** The height of each part of the picture whose height can vary. */
export interface PartRows {
  readonly clients: number;
  readonly arrows: number;
  readonly keys: number;
  readonly siblings: number;
  readonly log: number;
  readonly notes: number;
  /** The bottom of the frames of regions. */
  readonly regions: number;
  readonly lanes: number;
  readonly crowd: number;
  /** The boxes of stores outside the cluster. */
  readonly stores: number;
  /** The line that counts what is not drawn. */
  readonly rest: number;
  readonly gap: number;
  readonly remark: number;
}

/** The rows in `first` show what the step is about. Those in `vital` come directly after the least that makes a picture. */
export interface Urgencies {
  readonly first: Partial<PartRows>;
  readonly vital: Partial<PartRows>;
}

/** Shares `room` among the parts. */
export function shareRows(wanted: PartRows, { first, vital }: Urgencies, room: number): PartRows {
  // In each round, the parts grow in this order, and up to this height.
  const rounds: readonly Partial<PartRows>[] = [
    { remark: 1, keys: 1 },
    first,
    { clients: 2 },
    { remark: 2, lanes: 1, crowd: 1, notes: 1 },
    vital,
    { lanes: 2, keys: 2, log: 1, clients: 3 },
    { log: 3, keys: 3, arrows: 1, clients: 4 },
    { keys: 4, rest: 1, lanes: 4, remark: 3, gap: 1, crowd: 3, notes: 2, regions: 1 },
    { keys: 6, siblings: 4, clients: 6, crowd: 6 },
    { keys: 10, clients: 8, notes: 4, lanes: 7 },
  ];
  const rows = Object.fromEntries(Object.keys(wanted).map((part) => [part, 0])) as Record<
    keyof PartRows,
    number
  >;
  let left = room;
  for (const [part, max] of rounds.flatMap((round) => Object.entries(round) as [keyof PartRows, number][])) {
    const more = Math.max(0, Math.min(left, Math.min(max, wanted[part]) - rows[part]));
    rows[part] += more;
    left -= more;
  }
  return rows;
}
