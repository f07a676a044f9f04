import { hash48 } from '../../../lib/hash.ts';
import { formatPosition } from '../../log/position.ts';
import type { WriteOp } from '../../requests/request.ts';
import type { Core } from './core.ts';

/** After this many keys, one event without a key stands for all others. */
const maxKeys = 200;

/**
 * A client may delete a key that only a lost write has created. The log does not show that, because nothing changes.
 * So a leader reports it as an event, and `lost --restore` does not bring the key back.
 */
export class UnloggedDeletions {
  readonly #core: Core;
  readonly #reported = new Set<number>();

  constructor(core: Core) {
    this.#core = core;
  }

  /** Call it before the write is executed. */
  note(op: WriteOp): void {
    const { store } = this.#core;
    if (op.kind !== 'del' || store.log.epochs().length < 2) return;
    for (const key of op.keys) {
      if (this.#reported.size > maxKeys) return;
      const hash = hash48(key);
      const found = store.state.read({ kind: 'get', key });
      if (this.#reported.has(hash) || (found.kind === 'value' && found.value !== null)) continue;
      this.#reported.add(hash);
      const named =
        this.#reported.size > maxKeys ? { key: null, hash: null } : { key: key.slice(0, 100), hash };
      this.#core.trace('deleted-absent', { ...named, after: formatPosition(store.log.last()) });
    }
  }
}
