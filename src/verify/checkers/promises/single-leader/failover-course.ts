/**
 * Decides whether an automatic failover during a load may have lost acknowledged writes. It collects all settings and
 * cluster sizes that were in force at some time. A change reaches each node at another time, and a failover can take it
 * back, so a promise must hold for every combination of them. If a load begins with `--sync none` and then sets
 * `--sync all`, a failover at any time may lose writes.
 */
import { diskLossBy } from '../../../../replication/events/disk-loss.ts';
import { mayLoseWrites } from '../../../../replication/single-leader/loss-promise.ts';
import {
  formatSync,
  readSettings,
  type SingleLeaderSettings,
} from '../../../../replication/single-leader/settings.ts';
import type { ClusterSetup, Happening } from '../../../history/setup.ts';
import { peekFields, isOneOf } from '../../../../replication/events/event.ts';

type Failover = SingleLeaderSettings['failover'];

export class FailoverCourse {
  readonly #settings: SingleLeaderSettings[];
  readonly #sizes: Set<number>;
  readonly #happened: readonly Happening[];

  constructor({ options, troubles }: ClusterSetup, nodes: readonly string[], happened: readonly Happening[]) {
    const texts = textsIn(options);
    const members = new Set(nodes);
    this.#happened = happened;
    this.#settings = [readSettings(texts)];
    this.#sizes = new Set([members.size]);
    // A node that is still joining does not count yet.
    if (troubles.includes('joining')) this.#sizes.add(members.size - 1);

    for (const event of happened) {
      const { name, fields } = event;
      const { change, node } = peekFields(event, 'members') ?? {};
      if (isOneOf(name, 'set')) {
        Object.assign(texts, textsIn(fields));
        this.#settings.push(readSettings(texts));
      } else if (typeof node === 'string') {
        if (change === 'added') members.add(node);
        if (change === 'removed') members.delete(node);
        this.#sizes.add(members.size);
      }
    }
  }

  get haveMembersChanged(): boolean {
    return this.#sizes.size > 1;
  }

  /** Every new leader needed the votes of a majority, and so had every acknowledged write. */
  get isSafeByVotes(): boolean {
    return this.wasAlways('failover', 'quorum') && this.findRisk('quorum') === null;
  }

  wasAlways<K extends keyof SingleLeaderSettings>(name: K, ...values: SingleLeaderSettings[K][]): boolean {
    return this.#settings.every((settings) => values.includes(settings[name]));
  }

  /** Why a failover of this kind may have lost acknowledged writes, as a clause; null if it cannot have. */
  findRisk(failover: Failover): string | null {
    for (const settings of this.#settings) {
      const size = [...this.#sizes].find((nodeCount) => mayLoseWrites({ ...settings, failover }, nodeCount));
      if (size === undefined) continue;
      const rule =
        settings.onSyncLost === 'degrade' ? '--on-sync-lost degrade' : `--sync ${formatSync(settings.sync)}`;
      return `${failover} failover may lose writes with ${rule} on ${size} nodes`;
    }

    // The settings are safe. But after a forced promotion or a restored disk, any failover may lose writes.
    const promotions = this.#happened.flatMap((event) => peekFields(event, 'promote') ?? []);
    const diskLosses = this.#happened.flatMap((event) => diskLossBy(event) ?? []);
    if (promotions.some(({ force }) => force === true)) return 'a promotion was forced';
    if (diskLosses.some((loss) => loss !== 'empty')) return 'a disk went back to an earlier state';

    // Only quorum failover stays safe when disks are wiped or the members change.
    if (failover === 'quorum' && this.wasAlways('failover', 'quorum')) return null;
    if (diskLosses.length > 0) return 'a node with an empty disk may have taken part';
    if (this.haveMembersChanged) return 'the members changed without quorum failover';
    return failover === 'quorum' && promotions.length > 0 ? 'a promotion may have skipped the votes' : null;
  }
}

/** The fields that are texts. A setting that is not among them counts as its default. */
function textsIn(fields: Happening['fields']): Record<string, string> {
  return Object.fromEntries(
    Object.entries(fields).filter((field): field is [string, string] => typeof field[1] === 'string'),
  );
}
