import type { Commit } from '../../model/commit.ts';
import { cutOutMiddle, type UnseenWrite, type ReadCaller, type ReadGroup } from '../../model/read-report.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ReadOrigin } from './read.ts';

export interface ReadFinding extends ReadOrigin, Pick<ReadGroup, 'statement' | 'pattern'> {
  readonly node: NodeId;
  readonly detail: string;
  /** One for each pattern, the likeliest first. */
  readonly missed: readonly Commit[];
}

interface Group extends Pick<ReadGroup, 'statement' | 'pattern' | 'detail'> {
  times: number;
  readonly nodes: Set<NodeId>;
  readonly missed: Map<string, UnseenWrite>;
  readonly callers: Map<string, ReadCaller>;
}

/** The report travels in one line of the control socket. */
const limits = {
  groups: 100,
  writes: 5,
  tables: 10,
  statement: 2000,
  text: 600,
  values: 5,
  callerText: 120_000,
};
/** The id of a trace or a request does not make another caller. */
const requestId = /\b[\da-f][\da-f-]{15,}\b/gi;

/** Counts findings by statement, in bounded memory. */
export class ReadGroups {
  unlisted = 0;
  readonly #groups = new Map<string, Group>();
  #callerText = 0;

  add(finding: ReadFinding): void {
    const { statement, pattern, acceptAs, node, detail, missed } = finding;
    if (!this.#groups.has(acceptAs) && this.#groups.size < limits.groups)
      this.#groups.set(acceptAs, {
        statement,
        pattern,
        detail,
        times: 0,
        nodes: new Set(),
        missed: new Map(),
        callers: new Map(),
      });
    const group = this.#groups.get(acceptAs);
    if (group === undefined) {
      this.unlisted += 1;
      return;
    }
    group.times += 1;
    group.nodes.add(node);
    this.#addCaller(group, finding);
    for (const { pattern: key, ...newest } of missed) {
      const write = group.missed.get(key) ?? {
        statement: cutOutMiddle(newest.statement, limits.text),
        tables: newest.tables.slice(0, limits.tables),
        times: 0,
      };
      if (write.times > 0 || group.missed.size < limits.writes)
        group.missed.set(key, { ...write, times: write.times + 1 });
    }
  }

  #addCaller({ callers }: Group, { comment, parameters }: ReadOrigin): void {
    const key = comment.replaceAll(requestId, '');
    const old = callers.get(key) ?? { comment: cutOutMiddle(comment, limits.text), times: 0, parameters: [] };
    const values = parameters.join();
    const isNew =
      values !== '' &&
      old.parameters.length < limits.values &&
      old.parameters.every((one) => one.join() !== values);
    this.#callerText += (old.times === 0 ? old.comment.length + 40 : 0) + (isNew ? values.length : 0);
    const hasRoom = this.#callerText < limits.callerText;
    if (hasRoom || old.times > 0)
      callers.set(key, {
        ...old,
        times: old.times + 1,
        ...(hasRoom && isNew && { parameters: [...old.parameters, parameters] }),
      });
  }

  list(): readonly ReadGroup[] {
    return [...this.#groups].map(([acceptAs, { nodes, missed, callers, ...group }]) => ({
      statement: cutOutMiddle(group.statement, limits.statement),
      pattern: group.pattern.slice(0, limits.text).toWellFormed(),
      acceptAs,
      detail: cutOutMiddle(group.detail, limits.text),
      times: group.times,
      nodes: [...nodes],
      missed: [...missed.values()].toSorted((a, b) => b.times - a.times),
      callers: [...callers.values()],
    }));
  }
}
