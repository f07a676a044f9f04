/**
 * The observer's record of each epoch (a leader's term): where it began, and how far its writes were acknowledged. It is
 * filled from statuses and events, because lost writes must be counted even after the disks that had them are gone.
 *
 * Example: n1 reported that it had acknowledged 1@n1/12, and was then wiped. If the next leader's log has that epoch only
 * up to entry 9, the ledger still shows that 10, 11 and 12 are lost.
 */
import type { SeenEvent } from '../../events/event.ts';
import { epochAt, formatEpoch, parsePosition, type Epoch, type Position } from '../../log/position.ts';
import type { SingleLeaderStatus } from '../status.ts';

export interface EpochFacts {
  readonly epoch: Epoch;
  /** The index of its first entry; null if no log has shown it. */
  first: number | null;
  /** The last index that any node reported as acknowledged. */
  acknowledged: number;
  /** No write after this index was acknowledged. Known only if the settings make failovers lossless. */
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
  if (name === 'config' || name === 'members') enterConfig(ledger, at);
  if (name === 'discarded' && fields.entry === 'config') enterConfig(ledger, at);
  if (name === 'write-unknown' && fields.code === 'not-replicated') enterTimeout(ledger, at);
}

/** Extends the run that contains the write or ends just before it, or else begins a new run. */
function enterTimeout(ledger: EntryLedger, { epoch, index }: Position): void {
  const { timedOut } = openEpoch(ledger, epoch);
  const run = timedOut.findLast(({ from, to }) => from <= index && index <= to + 1);
  if (run === undefined) timedOut.push({ from: index, to: index });
  else run.to = Math.max(run.to, index);
}

function enterConfig(ledger: EntryLedger, { epoch, index }: Position): void {
  const { configs } = openEpoch(ledger, epoch);
  if (!configs.includes(index)) configs.push(index);
}

function openEpoch(ledger: EntryLedger, epoch: Epoch): EpochFacts {
  return (ledger[formatEpoch(epoch)] ??= { epoch, first: null, acknowledged: 0, configs: [], timedOut: [] });
}
