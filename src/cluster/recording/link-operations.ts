import type { MessageMeaning, WriteMark } from '../../replication/messages/message-notes.ts';
import type { NewIncarnation } from './cluster-phases.ts';
import type { MatchedMessage } from './match-messages.ts';
import { OperationIndex } from './operation-index.ts';
import type { OperationRef, RecordedHistory } from './recording.ts';

/** A write that has arrived at a node, which has not acknowledged it yet. */
interface Unconfirmed {
  readonly mark: WriteMark;
  readonly arrivedUs: number;
  readonly ref: OperationRef;
}

/** Limits that keep the work for each acknowledgement small, even if all of them are lost or a node is stuck. */
const maxRepeated = 100;
const maxEarly = 2000;
const noOperations: readonly OperationRef[] = [];

/** Links messages to the operations of clients. It must get the messages in the order of sending. */
export class OperationLinker {
  readonly #index: OperationIndex;
  readonly #byId = new Map<string, readonly OperationRef[]>();
  /** By receiver, sender, shard and sequence, in the order of sending. */
  readonly #unconfirmed = new Map<string, Unconfirmed[]>();
  readonly #incarnationsAhead: NewIncarnation[];

  constructor(histories: readonly RecordedHistory[], incarnations: readonly NewIncarnation[]) {
    this.#incarnationsAhead = [...incarnations];
    this.#index = new OperationIndex(histories);
  }

  link(
    message: MatchedMessage,
    { id, writes, confirms, serves, bundled }: MessageMeaning,
  ): readonly OperationRef[] {
    if (bundled !== undefined) return [...new Set(bundled.flatMap((one) => this.link(message, one)))];
    const { from, to, shard, sentUs, arrivedUs } = message;
    while ((this.#incarnationsAhead[0]?.startedMs ?? Infinity) * 1000 <= sentUs)
      this.#beginIncarnation(this.#incarnationsAhead.shift()!);
    const known = id === undefined ? undefined : this.#byId.get(id);
    if (writes === undefined && confirms === undefined && (known !== undefined || serves === undefined))
      return known ?? noOperations;
    const found = new Set(known);
    const served =
      serves && this.#index.findServed(serves.key, from, sentUs / 1000, serves.isForward ? to : null);
    if (served) found.add(served);
    for (const write of writes ?? []) {
      const ref = this.#index.findWrite(write, shard, sentUs / 1000);
      if (ref === null) continue;
      found.add(ref);
      const { mark } = write;
      if (mark !== undefined && arrivedUs !== null)
        this.#listUnconfirmed(`${to} ${from} ${shard} ${mark[0]}`).push({ mark, arrivedUs, ref });
    }
    for (const mark of confirms ?? []) for (const ref of this.#confirm(message, mark)) found.add(ref);
    const refs = found.size === 0 ? noOperations : [...found];
    if (id !== undefined && known === undefined && (serves !== undefined || found.size > 0))
      this.#byId.set(id, refs);
    return refs;
  }

  /** After a `reset`, epochs and indexes count from 1 again. */
  #beginIncarnation({ resetMs }: NewIncarnation): void {
    this.#byId.clear();
    this.#unconfirmed.clear();
    this.#index.forgetBefore(resetMs);
  }

  /** If an acknowledgement is dropped, the next one stands for the same writes. */
  #confirm(message: MatchedMessage, [sequence, upTo]: WriteMark): readonly OperationRef[] {
    const { from, to, shard, sentUs, arrivedUs, end } = message;
    const waiting = this.#unconfirmed.get(`${from} ${to} ${shard} ${sequence}`);
    if (waiting === undefined || waiting.length === 0) return noOperations;
    // Writes that arrive later are at the end. A held link may have very many of them.
    let arrived = 0;
    while ((waiting[arrived]?.arrivedUs ?? Infinity) <= sentUs) arrived += 1;
    const isConfirmed = ({ mark }: Unconfirmed): boolean => mark[1] <= upTo;
    const here = waiting.slice(0, arrived);
    if (arrivedUs !== null || end !== 'dropped' || arrived > maxRepeated) {
      const early = here.filter((one) => !isConfirmed(one)).slice(-maxEarly);
      waiting.splice(0, arrived, ...early);
    }
    return here.filter(isConfirmed).map(({ ref }) => ref);
  }

  #listUnconfirmed(name: string): Unconfirmed[] {
    let list = this.#unconfirmed.get(name);
    if (list === undefined) this.#unconfirmed.set(name, (list = []));
    return list;
  }
}
