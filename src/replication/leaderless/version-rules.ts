/**
 * The rules by which replicas tell an overwritten version from a concurrent one: dotted version vectors (`dotted`), plain
 * version vectors (`vectors`), one version number for each key (`single`), and last write wins (`lww`). If two clients write
 * a key at the same time, only `dotted` is sure to keep both values.
 */

interface VersionRuleFacts {
  /** Why the rule can lose an acknowledged write, as a clause; null if it loses none. */
  readonly loses: string | null;
  /**
   * Whether version vectors can show that a tombstone is safe to remove. False if a tombstone also wins against
   * versions that its vector does not cover, because such a version may still wait in a hint or on an old disk.
   */
  readonly isCollectable: boolean;
}

/** The values of the option `versions`, the default first. `siblings.ts` has their joins. */
export const versionRules = {
  dotted: { loses: null, isCollectable: true },
  vectors: {
    loses: 'with plain version vectors, a write hides a concurrent one through the same node',
    isCollectable: true,
  },
  single: {
    loses: 'one version number does not tell concurrent writes at different nodes apart',
    isCollectable: false,
  },
  lww: {
    loses: 'only the version with the newest time stays, and a later write can have an older time',
    isCollectable: false,
  },
} as const satisfies Record<string, VersionRuleFacts>;
