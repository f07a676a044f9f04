import type { NodeId } from '../node-id.ts';
import { formatPosition } from '../log/position.ts';
import type { Outcome } from '../requests/request.ts';
import { isMet } from '../requests/levels.ts';
import type { MessageOf, OperationId } from './message.ts';
import type { LeaderlessParts } from './parts.ts';
import type { KeyVersions } from './siblings.ts';
import { StandIns } from './fallback-nodes.ts';
import { placeTask, type Task } from './task.ts';
import { Waiting } from './waiting.ts';

/** A write that has been made, and has yet to reach the homes of its key. */
export interface MadeWrite {
  readonly task: Task;
  /** The key after the write. */
  readonly written: KeyVersions;
  readonly answer: Required<Pick<Extract<Outcome, { type: 'ok' }>, 'at' | 'result' | 'context'>>;
}

interface Write extends MadeWrite {
  readonly id: OperationId;
  readonly untilMs: number;
  /** The homes that have the write on their disks. */
  readonly holders: Set<NodeId>;
  readonly standIns: StandIns;
  /** A sloppy write goes on after its answer, until each home has the write or a hint. */
  answered: boolean;
}

/** Copies writes to homes and stand-ins, and answers their clients. */
export class WriteCopies {
  readonly #parts: LeaderlessParts;
  readonly #waiting: Waiting<Write>;

  constructor(parts: LeaderlessParts) {
    this.#parts = parts;
    this.#waiting = new Waiting(parts.core);
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** `holders`: the homes that have the write already. */
  begin({ task, written, answer }: MadeWrite, holders: readonly NodeId[] = []): void {
    const { id } = this.#parts.core.newOperation();
    const standIns = new StandIns(this.#parts, task);
    const write = {
      task,
      written,
      answer,
      id,
      untilMs: task.untilMs,
      holders: new Set(holders),
      standIns,
      answered: false,
    };
    this.#waiting.add(id, write);
    this.#send(write);
  }

  onStored(from: NodeId, { id }: MessageOf<'stored'>): void {
    const write = this.#waiting.get(id);
    if (write === undefined) return;
    if (write.standIns.has(from)) write.standIns.noteAnswer(from);
    else write.holders.add(from);
    this.#advance(write);
  }

  /** Repeats messages that may have been lost, as long as a client waits for the result. */
  repeat(): void {
    for (const write of this.#waiting.takeSilent()) {
      if (write.answered) this.#end(write);
      else this.#send(write);
    }
  }

  onDeadline(): void {
    const { core } = this.#parts;
    for (const write of this.#waiting.takeDue()) {
      this.#end(write);
      if (write.answered) continue;
      const { type: _, ...known } = describeWrite(write);
      core.answer(write.task.asker, { type: 'unknown', code: 'not-replicated', ...known });
      core.trace('write-unknown', {
        at: formatPosition(known.at),
        code: 'not-replicated',
        copies: known.copies,
      });
    }
  }

  /** An open write begins again, because the homes that have confirmed it may soon drop their data. */
  onLayout(): void {
    for (const write of this.#waiting.all()) {
      this.#waiting.delete(write.id);
      if (write.answered) this.#end(write);
      else this.begin({ ...write, task: placeTask(this.#parts.core, write.task) });
    }
  }

  #send(write: Write): void {
    const { core, keys, hints, detector } = this.#parts;
    const { id, task, written: versions, holders, standIns } = write;
    const { key } = task;
    for (const node of task.replicas) {
      if (holders.has(node) || (task.isSloppy && detector.isSuspected(node))) continue;
      if (node !== core.self)
        core.send(node, { class: 'store', id, for: detector.incarnationOf(node), key, versions });
      else if (keys.join(key, versions) !== 'refused') holders.add(node);
    }
    standIns.choose((home) => holders.has(home));
    for (const { node, home } of standIns.awaited) {
      if (node !== core.self)
        core.send(node, { class: 'hint', id, for: detector.incarnationOf(node), home, key, versions });
      else if (hints.add(home, key, versions)) standIns.noteAnswer(node);
    }
    this.#advance(write);
  }

  #advance(write: Write): void {
    const { core, detector } = this.#parts;
    const { task, holders, standIns } = write;
    if (!write.answered) {
      if (!isMet(task.need, (home) => holders.has(home) || standIns.covers(home))) return;
      write.answered = true;
      core.answer(task.asker, describeWrite(write));
    }
    const mayConfirm = (home: NodeId): boolean => !detector.isSuspected(home) || standIns.mayCover(home);
    if (!task.isSloppy || !listMissing(write).some(mayConfirm)) this.#end(write);
  }

  /** Keeps a hint for each home that has not confirmed. It counts for no quorum, or one disk could count twice. */
  #end(write: Write): void {
    const { core, hints } = this.#parts;
    const { id, task, written } = write;
    this.#waiting.delete(id);
    if (!task.isSloppy) return;
    for (const home of listMissing(write)) if (home !== core.self) hints.add(home, task.key, written);
  }
}

function listMissing({ task, holders, standIns }: Write): readonly NodeId[] {
  return task.replicas.filter((home) => !holders.has(home) && !standIns.covers(home));
}

function describeWrite({ answer, holders, standIns }: Write): Extract<Outcome, { type: 'ok' }> {
  const { at, result, context } = answer;
  return { type: 'ok', at, result, context, copies: holders.size, holders: [...holders], ...standIns.named };
}
