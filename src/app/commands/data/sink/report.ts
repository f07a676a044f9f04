import type { SinkStep } from '../../../../modes/single-leader/sink/apply.ts';
import type { PlacedDocument } from '../../../../modes/single-leader/sink/rule.ts';
import { exitCodes } from '../../../../cluster/control/errors/exit-codes.ts';
import { count } from '../../../../lib/text.ts';
import { epochView, positionView, type PositionView } from '../../../../replication/log/position-view.ts';
import { formatEpoch, formatPosition } from '../../../../replication/log/position.ts';
import type { DocumentResult, StreamItem } from '../../../cli/command.ts';
import { isBrief, type Style } from '../../../../lib/style.ts';
import { table } from '../../../text/table.ts';
import { escapeControls } from '../../../../lib/controls.ts';

const listedConflicts = 10;

/** Counts changed rows, and conflicts. A change of the schema alone counts as no change. */
export class SinkTally {
  applied = 0;
  refused = 0;
  conflicts = 0;
  readonly firstConflicts: SinkStep['conflicts'][number][] = [];
  firstRefused: SinkStep | null = null;
  snapshot: PositionView | null = null;

  add(step: SinkStep): void {
    if (step.copiedRows !== undefined && step.fencedBy === null)
      this.snapshot = positionView(step.transaction.at);
    const rows = step.copiedRows ?? step.transaction.changes.filter(({ op }) => op !== 'schema').length;
    if (step.fencedBy === null) this.applied += rows;
    else [this.refused, this.firstRefused] = [this.refused + rows, this.firstRefused ?? step];
    this.conflicts += step.conflicts.length;
    this.firstConflicts.push(...step.conflicts.slice(0, listedConflicts - this.firstConflicts.length));
  }

  toJSON() {
    const { applied, refused, conflicts, firstConflicts, firstRefused, snapshot } = this;
    const fencedBy = firstRefused?.fencedBy ?? null;
    return {
      applied,
      conflicts,
      refused,
      fencedBy: fencedBy && epochView(fencedBy),
      firstConflicts,
      snapshot,
    };
  }
}

interface SinkRun {
  readonly target: string;
  readonly node: string;
  readonly positions: readonly PositionView[];
  readonly abandoned: readonly PositionView[];
}

export function summarizeSink(
  run: SinkRun,
  tally: SinkTally,
  documents: readonly PlacedDocument[],
): DocumentResult {
  const collections = [...Map.groupBy(documents, ({ collection }) => collection)].map(([name, members]) => ({
    name,
    documents: members.length,
    fields: [...new Set(members.flatMap(({ document }) => Object.keys(document)))],
  }));
  const json = {
    schema: 'replab.sink/1',
    ...run,
    ...tally.toJSON(),
    documents: documents.length,
    collections,
  };
  const rows = collections.map((one) => [one.name, String(one.documents), one.fields.join(', ')]);
  const at =
    run.positions.length === 0
      ? ''
      : `; the store is at ${run.positions.map(({ text }) => text).join(' and ')}`;
  return {
    kind: 'document',
    json,
    exit: tally.firstRefused === null ? exitCodes.ok : exitCodes.refused,
    text: (style) =>
      [
        `${run.node} to ${run.target}: ${describeTally(tally)}${at}`,
        ...describeRemarks(tally, style),
        ...(run.abandoned.length === 0 ? [] : [style.caution(describeAbandoned(run.abandoned, run.node))]),
        ...(rows.length === 0 ? [] : [table(['collection', 'documents', 'fields'], rows, style, [1])]),
      ].join('\n'),
  };
}

export function describeSinkStep(step: SinkStep): StreamItem {
  const { node, at } = step.transaction;
  const tally = new SinkTally();
  tally.add(step);
  return {
    json: { schema: 'replab.sink-step/1', node, at: positionView(at), ...tally.toJSON() },
    text: (style) =>
      [`${formatPosition(at)}  ${describeTally(tally)}`, ...describeRemarks(tally, style)].join('\n'),
  };
}

export function describeAbandoned(abandoned: readonly PositionView[], node: string): string {
  const positions = abandoned.map(({ text }) => text).join(' and ');
  return `The store has changes up to ${positions} that the log of ${node} does not contain. They stay in the store.`;
}

function describeTally({ applied, conflicts, refused }: SinkTally): string {
  return `${count(applied, 'change')} applied, ${count(conflicts, 'conflict')}, ${refused} refused`;
}

function describeRemarks(
  { conflicts, firstConflicts, firstRefused, snapshot }: SinkTally,
  style: Style,
): readonly string[] {
  const lines = firstConflicts.flatMap(({ collection, id, stored, incoming, resolved }) => [
    style.caution(escapeControls(`conflict in ${collection}/${id}`)),
    ...Object.entries({ stored, incoming, resolved }).map(
      ([name, document]) =>
        `  ${name.padEnd(8)}  ${document === null ? 'no document' : JSON.stringify(document)}`,
    ),
  ]);
  if (conflicts > firstConflicts.length) lines.push(`and ${conflicts - firstConflicts.length} more`);
  if (snapshot !== null)
    lines.unshift(`The log does not reach back far enough, so the store got a snapshot at ${snapshot.text}.`);
  if (firstRefused?.fencedBy) {
    const { at, sourceEpoch } = firstRefused.transaction;
    const [change, token, seen] =
      isBrief(style) && sourceEpoch.number !== firstRefused.fencedBy.number
        ? ['a change', sourceEpoch.number, firstRefused.fencedBy.number]
        : [formatPosition(at), formatEpoch(sourceEpoch), formatEpoch(firstRefused.fencedBy)];
    const tokens = `its fencing token is the epoch ${token}, and the store has already seen ${seen}`;
    lines.push(style.bad(`The store refused ${change}: ${tokens}.`));
  }
  return lines;
}
