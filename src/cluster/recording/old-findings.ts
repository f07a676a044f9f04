/**
 * Upgrades the health notes in snapshots that an earlier release recorded as plain text. Screens also need each note's topic
 * and short form: `2 leaders: n1, n2` gets the topic `several-leaders` and the `brief` text `2 leaders`.
 * The patterns match the wording of those releases, so they must not change when a sentence of replab does.
 */
import type { HealthView } from '../../model/snapshot.ts';
import type { HealthNote, HealthTopic } from '../../replication/status/observer.ts';

/** The first match decides, here and in `briefs`. */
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
  const [, topic] = topics.find(([pattern]) => pattern.test(text)) ?? [];
  const replacement = briefs.find(([pattern]) => pattern.test(text));
  return { text, ...(topic && { topic }), ...(replacement && { brief: text.replace(...replacement) }) };
}

export function addTopics(health: HealthView): HealthView {
  const { notes, shards } = health;
  return {
    ...health,
    noteDetails: notes.map(readNote),
    shards: shards.map((shard) => ({
      ...shard,
      findings: shard.findings.map((finding) => ({ ...finding, ...readNote(finding.text) })),
    })),
  };
}
