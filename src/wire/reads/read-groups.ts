/**
 * Groups the findings of the check for stale reads by statement, in bounded memory. A thousand stale reads of `select *
 * from orders where id = *` become one group with `times` 1000. It lists the writes that they missed, and their *callers*:
 * the different SQL comments of the reads, each with a few sets of parameters.
 */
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

/** The report must fit into one line of the control socket. `callerText` is for the characters of all callers together. */
const limits = {
  groups: 100,
  writes: 5,
  tables: 10,
  statement: 2000,
  text: 600,
  values: 5,
  callerText: 120_000,
};
/** The characters that a caller takes in the report besides its comment and values. */
const callerOverhead = 40;
/** The id of a trace or a request does not make another caller. */
const requestId = /\b[\da-f][\da-f-]{15,}\b/gi;

export class ReadGroups {
  /** The number of findings that came after the limit of groups was reached. */
  unlisted = 0;
  readonly #groups = new Map<string, Group>();
  #callerText = 0;

  add(finding: ReadFinding): void {
    const group = this.#groups.get(finding.acceptAs) ?? this.#addGroup(finding);
    if (group === null) {
      this.unlisted += 1;
      return;
    }

    group.times += 1;
    group.nodes.add(finding.node);
    this.#addCaller(group, finding);
    for (const { pattern, statement, tables } of finding.missed) {
      const write = group.missed.get(pattern) ?? {
        statement: cutOutMiddle(statement, limits.text),
        tables: tables.slice(0, limits.tables),
        times: 0,
      };
      if (group.missed.has(pattern) || group.missed.size < limits.writes)
        group.missed.set(pattern, { ...write, times: write.times + 1 });
    }
  }

  #addGroup({ acceptAs, statement, pattern, detail }: ReadFinding): Group | null {
    if (this.#groups.size >= limits.groups) return null;
    const group: Group = {
      statement,
      pattern,
      detail,
      times: 0,
      nodes: new Set(),
      missed: new Map(),
      callers: new Map(),
    };
    this.#groups.set(acceptAs, group);
    return group;
  }

  #addCaller({ callers }: Group, { comment, parameters }: ReadOrigin): void {
    const key = comment.replaceAll(requestId, '');
    const caller = callers.get(key) ?? {
      comment: cutOutMiddle(comment, limits.text),
      times: 0,
      parameters: [],
    };
    const isNewCaller = caller.times === 0;
    const values = parameters.join();
    const addsValues =
      values !== '' &&
      caller.parameters.length < limits.values &&
      caller.parameters.every((listed) => listed.join() !== values);

    if (isNewCaller) this.#callerText += caller.comment.length + callerOverhead;
    if (addsValues) this.#callerText += values.length;
    // Beyond the limit, known callers are still counted, but no text is added.
    const isWithinLimit = this.#callerText < limits.callerText;
    if (isNewCaller && !isWithinLimit) return;

    callers.set(key, {
      ...caller,
      times: caller.times + 1,
      ...(isWithinLimit && addsValues && { parameters: [...caller.parameters, parameters] }),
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
