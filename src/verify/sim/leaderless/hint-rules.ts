import type { LeaderlessMessage } from '../../../replication/leaderless/message.ts';
import { parseVersions } from '../../../replication/leaderless/siblings.ts';
import type { LeaderlessStatus } from '../../../replication/leaderless/status.ts';
import { includesClock, joinClocks } from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import type { Turn } from '../turn.ts';
import type { DiskChanges } from './disks.ts';
import type { LeaderlessFacts } from './facts.ts';

/** Checks that no hint goes before its time. */
export class HintRules {
  hasExpired = false;
  readonly #facts: LeaderlessFacts;

  constructor(facts: LeaderlessFacts) {
    this.#facts = facts;
  }

  check(
    { node, addedHints, removedHints }: DiskChanges,
    { inputs, before, after }: Turn<LeaderlessStatus>,
  ): void {
    const { disks, known, layouts, settings } = this.#facts;
    for (const { home, key, text } of addedHints)
      disks.everHinted.add(`${node} ${home} ${key}`, parseVersions(text).clock);
    const isAstray = (home: string, key: string): boolean =>
      layouts.since(before?.layout ?? 1).some((ring) => !ring.placeKey(key).writers.includes(home));
    for (const input of inputs) {
      // The turn that takes a hint for a former home may also address it anew, so that no disk shows it.
      const sent = input.type === 'message' ? (input.message as LeaderlessMessage) : null;
      if (sent?.class === 'hint' && isAstray(sent.home, sent.key))
        disks.everHinted.add(`${node} ${sent.home} ${sent.key}`, sent.versions.clock);
    }
    for (const { home, key, text, wall } of removedHints) {
      const newer = addedHints.find((one) => one.home === home && one.key === key)?.text ?? null;
      const kept = joinClocks(parseVersions(newer).clock, disks.everKnown(home, key));
      if (includesClock(kept, known.uncollected(key, parseVersions(text).clock))) continue;
      const isOld = inputs.some((input) => input.wall - wall >= settings.hintTtlMs);
      this.hasExpired ||= isOld;
      must(isOld || isAstray(home, key), 'a hint stays until its home has the write, or its time is up', {
        node,
        home,
        key,
        text,
      });
    }
    if (after === null) return;
    const { held, created, delivered, expired, moved } = after.hints;
    const counted = Object.values(held).reduce((sum, count) => sum + count, 0);
    const isBalanced =
      counted === disks.diskOf(node).hints.length && created === counted + delivered + expired + moved;
    must(isBalanced, 'each hint is counted as held, delivered, expired or moved', () => ({
      node,
      hints: JSON.stringify(after.hints),
    }));
  }
}
