import { tag, type Markup } from '../markup.ts';
import { takeWhole } from '../wording.ts';
import { printSubject, type Viewport, type PageSubject } from './view.ts';

/** A label above a lane, on a pole that stands at its time. */
export interface LaneFlag {
  readonly x: number;
  readonly text: string;
  /** A second part, which is never struck through. */
  readonly remark: string;
  readonly isLeftOfPole?: boolean;
  readonly style: string;
  /** One of `flagPriorities`. */
  readonly priority: number;
  readonly subject: PageSubject;
}

export interface PlacedFlag extends LaneFlag {
  readonly left: number;
  readonly width: number;
  readonly row: number;
}

/** If room is short, the flag with the higher priority gets it. */
export const flagPriorities = {
  /** Takes a gap in the rows of other flags, and never adds a row. */
  filler: 0,
  /** Is placed after all higher ones, so that those stay next to the lane. */
  event: 1,
  read: 2,
  write: 3,
  crash: 4,
  finding: 5,
  selected: 6,
} as const;

export const flagRowHeight = 18;

/** Labels have a font of fixed width, so their size is known without a browser. Other scripts may be twice as wide. */
export function measureLabel(text: string): number {
  return (text.length + (text.match(/[^\u0020-\u052f…→]/g)?.length ?? 0)) * 6.65;
}

/** Returns as much of the text as fits into `width` pixels. */
export function fitLabel(text: string, width: number): string {
  if (measureLabel(text) <= width) return text;
  let start = text.slice(0, Math.max(0, Math.floor(width / 6.65)));
  while (start !== '' && measureLabel(`${start}…`) > width) start = start.slice(0, -1);
  return start.length < 3 ? '' : `${takeWhole(text, start.length)}…`;
}

/** Stacks the flags of one lane so that none overlaps another or leaves its scene, and leaves out those without room. */
export function placeFlags(flags: readonly LaneFlag[], viewport: Viewport, rowsMax: number): PlacedFlag[] {
  // From right to left, a burst becomes a staircase that reads downwards, and whose poles cross no label.
  const byTime = flags.toSorted((a, b) => b.x - a.x);
  const needed = [
    ...byTime.filter(({ priority }) => priority > flagPriorities.event),
    ...byTime.filter(({ priority }) => priority === flagPriorities.event),
  ];
  let rows: PlacedFlag[][] = [];
  const place = (flag: LaneFlag, limit: number): boolean => {
    const [start, end] = viewport.findRoom(flag.x);
    const text = fitLabel(flag.text, end - start - 8 - measureLabel(flag.remark));
    if (text === '') return false;
    const width = measureLabel(text + flag.remark) + 8;
    const left = Math.max(start, Math.min(flag.isLeftOfPole ? flag.x - width : flag.x, end - width));
    for (let row = 0; row < limit; row += 1) {
      const others = (rows[row] ??= []);
      if (others.some((other) => left < other.left + other.width + 3 && other.left < left + width + 3))
        continue;
      others.push({ ...flag, text, left, width, row });
      return true;
    }
    return false;
  };
  if (!needed.every((flag) => place(flag, rowsMax))) {
    rows = [];
    for (const flag of needed.toSorted((a, b) => b.priority - a.priority)) place(flag, rowsMax);
  }
  const rowsUsed = Math.min(rowsMax, Math.max(1, rows.length));
  for (const flag of byTime) if (flag.priority === flagPriorities.filler) place(flag, rowsUsed);
  return rows.flat();
}

export function findFlagTop({ row }: PlacedFlag, laneY: number): number {
  return laneY - 8 - (row + 1) * flagRowHeight;
}

export function drawFlag(flag: PlacedFlag, laneY: number): Markup {
  const [x, y] = [Math.round(flag.left), findFlagTop(flag, laneY)];
  return tag(
    'g',
    { class: `flag ${flag.style}`, 'data-subject': printSubject(flag.subject) },
    tag('rect', { x, y, width: Math.round(flag.width), height: flagRowHeight - 2 }),
    tag(
      'text',
      { x: x + 4, y: y + 12 },
      flag.remark === '' ? flag.text : tag('tspan', {}, flag.text),
      flag.remark !== '' && tag('tspan', { class: 'remark' }, flag.remark),
    ),
  );
}
