/**
 * Reports the deletions of absent keys as events. Such a deletion changes nothing, so the log does not show it.
 *
 * Example: a failover loses `put x 1`, and the client then sends `del x` to the new leader. Without the event
 * `deleted-absent`, `lost --restore` would bring x back.
 */
import { hash48 } from '../../../lib/hash.ts';
import { formatPosition } from '../../log/position.ts';
import type { WriteOp } from '../../requests/request.ts';
import type { Core } from './core.ts';

/** After this many keys, one event without a key stands for all others. */
const maxKeys = 200;

export class UnloggedDeletions {
  readonly #core: Core;
  readonly #reported = new Set<number>();

  constructor(core: Core) {
    this.#core = core;
  }

  /** Call it before the write is executed. */
  note(op: WriteOp): void {
    const { store } = this.#core;
    // No write can be lost before the log has a second epoch.
    if (op.kind !== 'del' || store.log.epochs().length < 2) return;

    for (const key of op.keys) {
      if (this.#reported.size > maxKeys) return;
      const hash = hash48(key);
      const found = store.state.read({ kind: 'get', key });
      const exists = found.kind === 'value' && found.value !== null;
      if (exists || this.#reported.has(hash)) continue;

      this.#reported.add(hash);
      const standsForRest = this.#reported.size > maxKeys;
      const named = standsForRest ? { key: null, hash: null } : { key: key.slice(0, 100), hash };
      this.#core.trace('deleted-absent', { ...named, after: formatPosition(store.log.last()) });
    }
  }
}
