/**
 * Frees disk space: it deletes (trims) the oldest entries of the log, and the data that snapshots have left behind.
 *
 * It works in small steps, so that the node stays responsive. A log that is 1 MiB above `--log-keep` takes about four steps.
 */
import { exactSize } from '../../../lib/size.ts';
import { epochAt, formatPosition } from '../../log/position.ts';
import type { Core } from './core.ts';

const stepBytes = 256 * 1024;
/** Between two steps the node does its other work. */
const restMs = 5;
/** Under load a full log is trimmed all the time, so only some steps are reported. */
const reportMs = 60_000;

export class Trimmer {
  readonly #core: Core;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  constructor(core: Core) {
    this.#core = core;
  }

  /** Trims no entry after `limit`. Call it for each heartbeat, and for the timer `trim`. */
  step(limit: number): void {
    const { store, now, settings } = this.#core;
    const { log, local, snapshots } = store;
    const index = this.#findIndex(limit);
    const trims = index > log.base().index;
    const hasWork = trims || snapshots.hasLeftovers();
    if (!hasWork || local.isFull()) return;

    snapshots.purgeLeftovers();
    if (trims) log.trimTo({ epoch: epochAt(log.epochs(), index), index });

    const hasMoreWork = snapshots.hasLeftovers() || this.#findIndex(limit) > log.base().index;
    if (hasMoreWork) this.#core.timer('trim', now + restMs);

    if (!trims || now - this.#reportedAtMs < reportMs) return;
    this.#reportedAtMs = now;
    this.#core.trace('trimmed', { to: formatPosition(log.base()), keep: exactSize(settings.logKeepBytes) });
  }

  /** The last entry that this step may delete. At least `--log-keep` stays, and each entry that is not committed and applied. */
  #findIndex(limit: number): number {
    const { store, settings, committed } = this.#core;
    const wanted = store.log.findTrimIndex(settings.logKeepBytes, stepBytes);
    return Math.min(wanted, limit, committed.index, store.state.applied().index);
  }
}
