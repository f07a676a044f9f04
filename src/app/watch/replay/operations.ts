import { countUntil, describeOperationAt } from '../../report/replayed-run.ts';
import { clip, safe, type Line, type Span } from '../../text/line.ts';
import { sinceUp } from '../node-words.ts';
import type { ReplayView, Scene, Size } from '../scene.ts';
import { passes } from '../selection.ts';
import { tableLines, type Column } from '../table.ts';
import { body, type ViewBody } from '../view.ts';

const outcomePaints = { ok: 'good', refused: 'bad', unknown: 'caution', waits: 'caution' } as const;

/** The view `keys` of a replay. A recording does not have the contents of nodes, so it lists what clients did. */
export function listOperations(scene: Scene, { run }: ReplayView, { columns, rows }: Size): ViewBody {
  const { state, nowMs, ascii, glyphs } = scene;
  const head: Line = [
    ['dim', 'The contents of nodes are not recorded. Operations of clients, the newest first:'],
  ];
  const begun = run.operations.slice(0, countUntil(run.operations, nowMs));
  const found =
    state.filter === '' ? begun : begun.filter(({ operation }) => passes(state.filter, operation.key ?? ''));
  if (found.length === 0) {
    const why = begun.length === 0 ? 'no operation is recorded up to this time' : 'no key contains this text';
    return body([head, [], [['dim', why]]]);
  }
  const listed = Math.max(0, rows - 2);
  const scrollMax = Math.max(0, found.length - listed);
  const skipped = Math.min(state.scroll, scrollMax);
  const shown = found
    .slice(Math.max(0, found.length - skipped - listed), found.length - skipped)
    .toReversed()
    .map((one) => ({ tMs: one.tMs, ...describeOperationAt(one, nowMs) }));
  const cut = (text: string, width = Math.floor(columns / 5)): string =>
    clip(safe(text, ascii), width, glyphs.more);
  const table: readonly Column<(typeof shown)[number]>[] = [
    { title: 'began', right: true, cell: ({ tMs }): Span => ['dim', sinceUp(tMs).padStart(9)] },
    { title: 'client', cell: ({ client }) => cut(client) },
    { title: 'node', cell: ({ node }) => cut(node) },
    { title: 'outcome', cell: ({ outcome }): Span => [outcomePaints[outcome], outcome] },
    { title: 'operation', cell: ({ f }) => cut(f) },
    { title: 'key', cell: ({ key }): Span => ['bold', cut(key)] },
    { title: 'value', cell: ({ values }) => cut(values.join(ascii ? ' -> ' : ' → '), columns) },
  ];
  const note = scrollMax === 0 ? '' : `${skipped + 1} to ${skipped + shown.length} of ${found.length}`;
  return body([head, ...tableLines(table, shown, glyphs.more)], note, scrollMax);
}
