/** The signs on the screen. Each is one cell wide. */
export interface Glyphs {
  readonly rule: string;
  readonly more: string;
  readonly selected: string;
  readonly leader: string;
  readonly replica: string;
  readonly down: string;
  readonly paused: string;
  readonly unknown: string;
  readonly busy: string;
  readonly warn: string;
  readonly ok: string;
  readonly cut: string;
  /** A part of a goal that is met. */
  readonly tick: string;
  /** The point of a lab. */
  readonly point: string;
  readonly lane: string;
  readonly laneDown: string;
  readonly laneWrites: string;
  readonly event: string;
  readonly dot: string;
  readonly arrow: string;
  readonly forwards: string;
  readonly backwards: string;
  /** The part of a replay before its position, and the position. */
  readonly played: string;
  readonly position: string;
  /** Each way in which replicas can differ has a sign of its own: diverged, behind, forked, and in conflict. */
  readonly differs: string;
  readonly behind: string;
  readonly forked: string;
  readonly conflict: string;
  /** An entry of a log, and one that the node lacks. */
  readonly entry: string;
  readonly noEntry: string;
  /** The parts of frames and of the lines between them. */
  readonly box: Readonly<
    Record<
      | `${'top' | 'bottom' | 'branch'}${'Left' | 'Right'}`
      | 'branchDown'
      | 'vertical'
      | 'dashed'
      | 'up'
      | 'down',
      string
    >
  >;
  /** The bars of a sparkline, the lowest first. The lowest one stands only for 0. */
  readonly bars: readonly string[];
  /** 0 in a graph of the dashboard, where a blank means "not known". */
  readonly zero: string;
}

export const unicodeGlyphs: Glyphs = {
  rule: '─',
  more: '…',
  selected: '›',
  leader: '★',
  replica: '○',
  down: '✕',
  paused: '‖',
  unknown: '?',
  busy: '~',
  warn: '▲',
  ok: '●',
  cut: '✕',
  tick: '✓',
  point: '◆',
  lane: '│',
  laneDown: '┆',
  laneWrites: '┃',
  event: '●',
  dot: '·',
  arrow: '→',
  forwards: '►',
  backwards: '◄',
  played: '━',
  position: '█',
  differs: '≠',
  behind: '◄',
  forked: '╠',
  conflict: '◆',
  entry: '■',
  noEntry: '□',
  box: {
    topLeft: '┌',
    topRight: '┐',
    bottomLeft: '└',
    bottomRight: '┘',
    branchLeft: '┤',
    branchRight: '├',
    branchDown: '┬',
    vertical: '│',
    dashed: '╌',
    up: '▲',
    down: '▼',
  },
  bars: ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'],
  zero: '·',
};

export const asciiGlyphs: Glyphs = {
  rule: '-',
  more: '~',
  selected: '>',
  leader: '*',
  replica: 'o',
  down: 'x',
  paused: '=',
  unknown: '?',
  busy: '~',
  warn: '!',
  ok: '+',
  cut: 'x',
  tick: '+',
  point: '#',
  lane: '|',
  laneDown: ':',
  laneWrites: '#',
  event: 'o',
  dot: '.',
  arrow: '>',
  forwards: '>',
  backwards: '<',
  played: '=',
  position: '#',
  differs: '!',
  behind: '<',
  forked: 'Y',
  conflict: '#',
  entry: '#',
  noEntry: '.',
  box: {
    topLeft: '+',
    topRight: '+',
    bottomLeft: '+',
    bottomRight: '+',
    branchLeft: '+',
    branchRight: '+',
    branchDown: '+',
    vertical: '|',
    dashed: '.',
    up: '^',
    down: 'v',
  },
  bars: ['_', '.', ':', '-', '=', '+', '*', '#'],
  zero: '_',
};
