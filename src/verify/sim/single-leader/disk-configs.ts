/**
 * Finds the settings and members that are in force at an entry of a log. Both are replicated as config entries, so two
 * nodes can disagree about them. The rules therefore read them from the disk of the node that acts, not from its
 * status.
 */
import type { Entry } from '../../../replication/log/entry.ts';
import { nodeOfDisk, type DiskId, type NodeId } from '../../../replication/node-id.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { readMembership, type Membership } from '../../../replication/single-leader/membership.ts';
import { readSettings, type SingleLeaderSettings } from '../../../replication/single-leader/settings.ts';
import type { WorldOptions } from '../world-options.ts';

/** The contents of a config entry. Only its parsers are shared with the replica. */
export interface DiskConfig extends Membership {
  readonly settings: SingleLeaderSettings;
  /** The members that are not joining. */
  readonly full: readonly NodeId[];
  readonly majority: number;
  /** Whether the votes and acknowledgements of a disk count. */
  counts(disk: DiskId): boolean;
}

/** Without a config entry, the options of the cluster apply. */
export function readDiskConfig({ modeOptions, nodes }: WorldOptions, entry: Entry | null): DiskConfig {
  const texts = entry?.body.kind === 'config' ? (entry.body.config as ModeOptions) : modeOptions;
  const settings = readSettings(texts);
  const membership = readMembership(texts, nodes);
  const full = membership.members.filter((node) => !membership.joining.includes(node));
  return {
    ...membership,
    settings,
    full,
    majority: Math.floor(full.length / 2) + 1,
    counts: (disk) =>
      settings.failover === 'quorum' ? membership.voters.includes(disk) : full.includes(nodeOfDisk(disk)),
  };
}

export class DiskConfigs {
  readonly #options: WorldOptions;
  readonly #initial: DiskConfig;
  /** A cache by the chain hash of an entry, which identifies the whole log up to that entry. */
  readonly #byChain = new Map<number, DiskConfig>();

  constructor(options: WorldOptions) {
    this.#options = options;
    this.#initial = readDiskConfig(options, null);
  }

  /** The config after the first `index` entries. */
  at(log: readonly Entry[], index = log.length): DiskConfig {
    for (let i = index - 1; i >= 0; i -= 1) {
      const entry = log[i]!;
      const cached = this.#byChain.get(entry.chain);
      if (cached === undefined && entry.body.kind !== 'config') continue;
      const config = cached ?? readDiskConfig(this.#options, entry);
      this.#byChain.set(log[index - 1]!.chain, config);
      return config;
    }
    return this.#initial;
  }
}
