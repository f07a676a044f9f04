import { formatPosition, type Position } from '../../log/position.ts';
import type { Core } from './core.ts';
import { formatSync, type OnSyncLost } from '../settings.ts';

/**
 * Notices when the synchronous followers are lost: a write has waited for them for `sync-timeout` without progress. It
 * always reports that. Then the setting `on-sync-lost` applies: `block` keeps writes waiting until their timeout, `degrade`
 * goes on without these followers, and `handover` names another follower.
 */
export class SyncWatch {
  /** The leader acknowledges writes without its followers. Each reply still says how many copies there are. */
  degraded = false;
  readonly #core: Core;
  #lost = false;
  #coveredIndex = 0;
  #coveredAtMs: number;

  constructor(core: Core) {
    this.#core = core;
    this.#coveredAtMs = core.now;
  }

  get lost(): boolean {
    return this.#lost;
  }

  /** Takes the position up to which enough followers have the log. They count as restored only when it is the end of the log. */
  updateCovered(position: Position): void {
    if (position.index > this.#coveredIndex) {
      this.#coveredIndex = position.index;
      this.#coveredAtMs = this.#core.now;
    }
    if (!this.#lost || position.index < this.#core.durable.index) return;
    this.#lost = false;
    this.degraded = false;
    this.#core.trace('sync-restored', { at: formatPosition(position) });
  }

  /** New settings, or another named follower, begin a new wait. */
  restart(): void {
    this.#coveredAtMs = this.#core.now;
    this.#lost = false;
    this.degraded = false;
  }

  /** When the followers count as lost, if the oldest write has waited since `sinceMs`. */
  dueMs(sinceMs: number): number {
    return Math.max(sinceMs, this.#coveredAtMs) + this.#core.settings.syncTimeoutMs;
  }

  /** The policy to carry out now, or null if no follower is lost. The oldest write has waited since `sinceMs`. */
  check(sinceMs: number): OnSyncLost | null {
    if (this.degraded || this.#core.now < this.dueMs(sinceMs)) return null;
    const { onSyncLost, sync } = this.#core.settings;
    const at = formatPosition(this.#core.durable);
    if (!this.#lost) this.#core.trace('sync-lost', { at, sync: formatSync(sync), then: onSyncLost });
    this.#lost = true;
    if (onSyncLost === 'degrade') {
      this.degraded = true;
      this.#core.trace('sync-degraded', { at });
    }
    return onSyncLost;
  }
}
