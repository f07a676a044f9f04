/**
 * Carries out one write of a client at a leader: checks it, makes the change, and gives that to the ledger. A refused write
 * changes nothing. A write replaces the versions that its *context* covers, which is normally all that the leader has.
 *
 * Under the policy `record`, the context is only what the client has read. If the key has "Oslo" and "Lima", and the client
 * has read only "Oslo", its put of "Rome" leaves "Lima" and "Rome" as siblings.
 */
import { assert } from '../../../lib/assert.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { exceedsJsonBytes, utf8Bytes } from '../../../lib/text.ts';
import { nodeOfActor } from '../../causality/actor.ts';
import { formatContext, parseContext } from '../../causality/context.ts';
import type { IdentifiedWrite } from '../../log/entry.ts';
import { maxKeyBytes, maxSiblings, maxVersionBytes } from '../../requests/limits.ts';
import { zeroPosition } from '../../log/position.ts';
import {
  refusalOf,
  type Refusal,
  type Request,
  type Outcome,
  type Result,
  type WriteOp,
} from '../../requests/request.ts';
import {
  covers,
  meetClocks,
  positionOfDot,
  sameDot,
  includesClock,
  type VersionVector,
} from '../../causality/version-vector.ts';
import type { Change, KeyVersion } from '../data/change.ts';
import { pickWinner, conflictPolicyOf } from '../data/policies.ts';
import { listResets } from '../data/resets.ts';
import { applyToKey, contextOfKey, serializeVersions, type StoredKey } from '../data/stored-key.ts';
import { showKey } from '../data/views.ts';
import type { MultiLeaderCore } from './core.ts';
import type { Ledger } from './ledger.ts';
import { showWithContext } from './reads.ts';
import { planEdit, planIncrement, type PlannedVersion } from './typed-writes.ts';

const maxStoredKeyBytes = 2 * maxVersionBytes;

export class LocalWrite {
  readonly #core: MultiLeaderCore;
  readonly #ledger: Ledger;
  readonly #request: Request;

  constructor(core: MultiLeaderCore, ledger: Ledger, request: Request) {
    this.#core = core;
    this.#ledger = ledger;
    this.#request = request;
  }

  /**
   * The reply to a retry of a write that this region has made. Other regions do not recognise the retry. The position of the
   * write is not stored.
   */
  findRepeated(): Outcome | null {
    const { client, seq } = this.#request;
    const result =
      client === undefined || seq === undefined ? undefined : this.#ledger.findResult(client, seq);
    return result === undefined ? null : { type: 'ok', at: zeroPosition, copies: 1, result };
  }

  run(op: WriteOp, keys: readonly string[]): Outcome {
    const targets: Target[] = [];
    for (const key of new Set(keys)) {
      const target = this.#readTarget(op, key);
      if ('code' in target) return target;
      if ((op.kind === 'put' || op.kind === 'del') && this.#losesToEdits(target.stored, op))
        return this.#refuseOldClock(target.stored.winner!);
      targets.push(target);
    }
    if (this.#core.store.local.isFull()) return refusalOf('turn-failed', 'database or disk is full');
    return op.kind === 'del' ? this.#delete(targets) : this.#set(op, targets[0]!);
  }

  /** Reads a key, and works out which of its versions the write replaces. */
  #readTarget(op: WriteOp, key: string): Target | Refusal {
    const { settings, clusterId } = this.#core;
    const { client, context: contextText } = this.#request;
    const local = this.#ledger.read(key);
    const { stored } = local;
    const leaderContext = contextOfKey(local);
    const given = contextText === undefined ? { clusterId, seen: [] } : parseContext(key, contextText);
    if (given?.clusterId !== clusterId)
      return refusalOf('unsupported', 'the context is not one of this key and this cluster');

    // A named client without a context has read nothing, so its put replaces nothing.
    const hasContext = contextText !== undefined;
    const saysWhatItRead =
      op.kind === 'put' ? hasContext || client !== undefined : op.kind === 'del' && hasContext;
    const usesClientContext = conflictPolicyOf(settings.policy).showsAll === true && saysWhatItRead;
    if (!usesClientContext) return { key, stored, context: leaderContext };

    // The client may come from a leader that is ahead. Its context is cut down to what this leader has, because a
    // change may replace only versions that are among its causes.
    const context = meetClocks(given.seen, leaderContext);
    const unseen = stored.versions.filter((version) => !covers(context, version));
    // With `detection=sync`, no write may leave a sibling. And a counter's sum includes the earlier increments of its
    // origin, so a write cannot replace only those that it has read.
    if (unseen.some(({ type }) => settings.detectsAtWrite || type === 'counter'))
      return refusalOf('conflict', 'the key has a value that this session has not read');
    if (op.kind === 'put' && unseen.length >= maxSiblings)
      return { type: 'refused', code: 'too-many-siblings' };
    return { key, stored, context };
  }

  /**
   * Under `lww-wall`, a put or a deletion from a slow clock loses at once, but would still replace the edits and increments
   * that it has seen. True for such a write, which must be refused.
   */
  #losesToEdits(stored: StoredKey, { kind }: WriteOp): boolean {
    const { settings } = this.#core;
    const { winner, versions } = stored;
    if (winner === undefined || conflictPolicyOf(settings.policy).ignoresCauses !== true) return false;
    if (kind === 'del' && showKey(stored, settings).length === 0) return false;
    return (
      [winner, ...versions].some(({ type }) => type !== undefined) &&
      pickWinner([winner, { ...this.#ledger.next, value: null }], settings) === winner
    );
  }

  #refuseOldClock({ actor, wall }: KeyVersion): Refusal {
    const ahead = formatDuration(wall - this.#ledger.next.wall);
    return refusalOf(
      'clock-behind',
      `${nodeOfActor(actor)} wrote the key at a time that is ${ahead} ahead of the clock of ${this.#core.self}`,
    );
  }

  #set(op: Exclude<WriteOp, { kind: 'del' }>, target: Target): Outcome {
    const { key, stored } = target;
    const planned = this.#plan(op, stored);
    if ('code' in planned) return planned;
    const change = this.#makeChange(target, planned.content);

    // A merge can make a text too large, and its users must be able to shorten it.
    const shortensText = op.kind === 'edit' && op.edit.verb === 'erase' && stored.versions.length > 0;
    if (!shortensText && this.#isTooLarge(change, stored))
      return refusalOf(
        'too-large',
        `in this mode a key has at most ${maxKeyBytes / 1024} KiB, a value ${maxVersionBytes / 2 ** 20} MiB, and a set, a map or all siblings together ${maxStoredKeyBytes / 2 ** 20} MiB`,
      );

    const after = this.#ledger.apply(change, stored, this.#recordForRetries(planned.result));
    const reply = {
      type: 'ok',
      at: positionOfDot(change.version),
      copies: 1,
      result: planned.result,
    } as const;
    if (op.kind === 'edit' || conflictPolicyOf(this.#core.settings.policy).showsAll === true) {
      const shown = showWithContext(this.#core, this.#ledger, key, after);
      // An increment needs a key with one value, so its sum shows all that the context covers.
      return { ...reply, ...shown, ...(op.kind === 'incr' && { result: planned.result }) };
    }
    if (op.kind === 'incr') return reply;

    // A put that has lost at once tells its client the value that stays.
    const isOverruled = after.winner !== undefined && !sameDot(after.winner, change.version);
    return isOverruled
      ? { ...reply, result: { kind: 'siblings', values: showKey(after, this.#core.settings) } }
      : reply;
  }

  #plan(op: Exclude<WriteOp, { kind: 'del' }>, stored: StoredKey): PlannedVersion | Refusal {
    assert(op.kind !== 'cas' && op.kind !== 'sql', 'a replica gets only operations of its mode');
    if (op.kind === 'incr') return planIncrement(this.#core, stored, op.by, this.#ledger.next);
    if (op.kind === 'edit') return planEdit(this.#core, stored, op.edit, this.#ledger.next);
    return { content: { value: op.value.toWellFormed() }, result: { kind: 'written' } };
  }

  #isTooLarge(change: Change, stored: StoredKey): boolean {
    const { value, field = '' } = change.version;
    if (exceedsJsonBytes(change.key, maxKeyBytes) || exceedsJsonBytes(field + (value ?? ''), maxVersionBytes))
      return true;

    // A deletion, and a put that replaces all versions, cannot make the key grow beyond one value.
    if (value === null || (change.version.type === undefined && change.context === undefined)) return false;
    const after = applyToKey({ stored, have: this.#ledger.have }, change, this.#core.settings);
    return utf8Bytes(serializeVersions(after)) > maxStoredKeyBytes;
  }

  #delete(targets: readonly Target[]): Outcome {
    const { settings, clusterId } = this.#core;
    const present = targets.filter(({ stored }) => showKey(stored, settings).length > 0);
    const result = { kind: 'count', count: present.length } as const;
    let reply: Outcome = { type: 'ok', at: zeroPosition, copies: 1, result };
    for (const target of present) {
      const change = this.#makeChange(target, { value: null });
      const isLast = target === present.at(-1);
      const after = this.#ledger.apply(change, target.stored, isLast ? this.#recordForRetries(result) : []);

      // If concurrent values survive the deletion, the reply has a context that marks them as `hidden`: the client has
      // not read them, so its next write must not replace them.
      const context = formatContext(target.key, {
        clusterId,
        seen: target.context,
        hidden: this.#ledger.have,
      });
      const leavesValues = targets.length === 1 && showKey(after, settings).length > 0;
      reply = {
        type: 'ok',
        at: positionOfDot(change.version),
        copies: 1,
        result,
        ...(leavesValues && { context }),
      };
    }
    return reply;
  }

  #makeChange({ key, stored, context }: Target, content: PlannedVersion['content']): Change {
    const { client } = this.#request;
    const { next, have } = this.#ledger;
    const version = { ...next, ...content, ...(client !== undefined && { client }) };
    const resets = content.type === 'counter' ? undefined : listResets(stored, context);
    const hasOwnContext = !includesClock(context, have) || !includesClock(have, context);
    return {
      key,
      version,
      causes: have,
      ...(hasOwnContext && { context }),
      ...(resets && { resets }),
      path: [],
    };
  }

  #recordForRetries(result: Result): readonly IdentifiedWrite[] {
    const { client, seq } = this.#request;
    return client === undefined || seq === undefined ? [] : [{ client, seq, result }];
  }
}

interface Target {
  readonly key: string;
  readonly stored: StoredKey;
  /** The versions that the write replaces. */
  readonly context: VersionVector;
}
