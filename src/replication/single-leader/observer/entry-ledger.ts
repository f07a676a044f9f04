import type { SeenEvent } from '../../events/event.ts';
import { epochAt, formatEpoch, parsePosition, type Epoch, type Position } from '../../log/position.ts';
import type { SingleLeaderStatus } from '../status.ts';

/** The facts about the entries of one epoch that must outlast the processes and logs that knew them. */
export interface EpochFacts {
  readonly epoch: Epoch;
  /** The index of its first entry; null if no log has shown it. */
  first: number | null;
  /** The last index that any node reported as acknowledged. */
  acknowledged: number;
  /** The settings rule out that a write after this index was acknowledged. Absent if they rule nothing out. */
  atMost?: number;
  /** The indexes of entries with settings or members, which are not writes. */
  readonly configs: number[];
  /** Runs of writes whose clients were told `unknown` after `write-timeout`. */
  readonly timedOut: { from: number; to: number }[];
}

/** The facts of one shard, by the name of the epoch. It is plain data, so that it can be saved. */
export type EntryLedger = Record<string, EpochFacts>;

export function enterStatus(ledger: EntryLedger, status: SingleLeaderStatus): void {
  const { epochs, acknowledged, discarded, settingsAt } = status;
  for (const { epoch } of discarded) openEpoch(ledger, epoch);
  for (const { epoch, firstIndex } of epochs) openEpoch(ledger, epoch).first = firstIndex;
  for (const { epoch, index } of acknowledged) {
    const facts = openEpoch(ledger, epoch);
    facts.acknowledged = Math.max(facts.acknowledged, index);
  }
  if (settingsAt > 0) enterConfig(ledger, { epoch: epochAt(epochs, settingsAt), index: settingsAt });
}

/** Events show the entries that come and go between two probes. */
export function recordEvent(ledger: EntryLedger, { name, fields }: SeenEvent): void {
  const at = 'at' in fields && typeof fields.at === 'string' ? parsePosition(fields.at) : null;
  if (at === null) return;
  if (name === 'promoted') openEpoch(ledger, at.epoch).first ??= at.index;
  else if (name === 'config' || name === 'members' || (name === 'discarded' && fields.entry === 'config'))
    enterConfig(ledger, at);
  else if (name === 'write-unknown' && fields.code === 'not-replicated') {
    const { timedOut } = openEpoch(ledger, at.epoch);
    const run = timedOut.findLast(({ from, to }) => from <= at.index && at.index <= to + 1);
    if (run === undefined) timedOut.push({ from: at.index, to: at.index });
    else run.to = Math.max(run.to, at.index);
  }
}

function enterConfig(ledger: EntryLedger, { epoch, index }: Position): void {
  const { configs } = openEpoch(ledger, epoch);
  if (!configs.includes(index)) configs.push(index);
}

function openEpoch(ledger: EntryLedger, epoch: Epoch): EpochFacts {
  return (ledger[formatEpoch(epoch)] ??= { epoch, first: null, acknowledged: 0, configs: [], timedOut: [] });
}
