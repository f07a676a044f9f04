import { snapshotJournal } from '../../../cluster/state/recording-facts.ts';
import { findJournals } from '../../../cluster/recording/files.ts';
import { readRecordedEvents } from '../../../cluster/recording/read-events.ts';
import { readRecordedSnapshots } from '../../../cluster/recording/read-snapshots.ts';
import { readObserverMemory } from '../../../cluster/supervisor/status/observer-file.ts';
import { hasDoubtfulLeader } from '../../../replication/single-leader/servers/observer.ts';
import { upheavals } from '../../../verify/checkers/losses/write-outcomes.ts';
import type { WriteOutcomes } from '../../../verify/history/operation.ts';
import { hasSingleLeader } from '../../../modes/single-leader/client/view.ts';

/**
 * A cluster that is down cannot list what a failover or a restart after a load has lost. So such an event leaves a doubt,
 * unless the last snapshot before `down` shows that nothing is lost. A `reset` ends what the history can claim.
 */
export function readKeptOutcomes(dir: string, load: string): WriteOutcomes | undefined {
  const events = readRecordedEvents(dir, []);
  const end = events.findLast((event) => event.name === 'load-stopped' && event.fields.id === load)?.seq;
  if (end === undefined) return undefined;
  const reset = events.find(({ seq, name }) => seq > end && name === 'reset')?.seq ?? Infinity;
  if (reset === Infinity && hasDoubtfulLeader(readObserverMemory(dir)))
    return leaveOpen('the leader was killed under a setting that can lose commits');
  const later = events.filter(({ seq, name }) => seq > end && seq < reset && upheavals.has(name));
  if (later.length === 0) return undefined;
  const snapshots = readRecordedSnapshots(findJournals(dir).get(snapshotJournal) ?? [], []);
  const isOtherMode = snapshots.some((one) => !hasSingleLeader(one));
  const down = events.findLast(({ name }) => name === 'down')?.seq ?? Infinity;
  const last = snapshots
    .filter(hasSingleLeader)
    .findLast((one) => one.events >= later.at(-1)!.seq && one.events < Math.min(reset, down));
  if (isOtherMode ? !later.some(({ name }) => name === 'promoted') : last?.lost.acknowledged === 0)
    return undefined;
  return leaveOpen('a node took over or started again after the load, and may lack its writes');
}

function leaveOpen(why: string): WriteOutcomes {
  return { lost: [], undecided: [], doubt: `${why}; check the history while its cluster is up` };
}
