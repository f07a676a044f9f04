/**
 * Earlier releases recorded findings and notes only as text. These patterns know the words of those releases, so
 * they never change when a sentence does.
 */
import type { HealthView } from '../../model/snapshot.ts';
import type { HealthNote, HealthTopic } from '../../replication/status/observer.ts';

const topics: readonly (readonly [RegExp, HealthTopic])[] = [
  [/^(at least )?\d+ (acknowledged )?\w+ (is|are) lost/, 'lost-writes'],
  [/^\d+ leaders/, 'several-leaders'],
  [/^no node answers/, 'no-node'],
  [/^no (leader|region has a leader)/, 'no-leader'],
  [/^diverged/, 'diverged'],
  [/^n\d+ (had at least|has entries that)|may (lack|have had) acknowledged|(is|are) lost$/, 'writes-at-risk'],
  [/has no leader|^[\w ,]+ refuses? /, 'refusal'],
];

const briefs: readonly (readonly [RegExp, string])[] = [
  [/^cut into .*/, 'the network is cut'],
  [/^(epoch \S+) began without a handover.*/, '$1 may lack acknowledged writes'],
  [/^the old disks? .* may have had.*/, 'acknowledged writes may be gone with a disk'],
  [/^(n\d+) has .* from before a failover.*/, 'changes of $1 may be lost'],
  [/^without fencing, the safety catch shuts (n\d+).*/, 'the safety catch may shut $1 down'],
  [/^(n\d+ (waits for a majority|stays out)).*/, '$1'],
  [/([:;] |, (?!n\d)).*/, ''],
];

function readNote(text: string): HealthNote {
  const topic = topics.find(([words]) => words.test(text))?.[1];
  const brief = briefs.find(([words]) => words.test(text));
  return { text, ...(topic && { topic }), ...(brief && { brief: text.replace(...brief) }) };
}

export function addTopics(health: HealthView): HealthView {
  const { notes, shards } = health;
  return {
    ...health,
    noteDetails: notes.map(readNote),
    shards: shards.map((shard) => ({
      ...shard,
      findings: shard.findings.map((one) => ({ ...one, ...readNote(one.text) })),
    })),
  };
}
