import type { Commit } from '../../model/commit.ts';
import { cutOutMiddle, type UnseenWrite, type ReadGroup } from '../../model/read-report.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ReadName } from './read.ts';

export interface ReadFinding {
  readonly name: ReadName;
  readonly node: NodeId;
  readonly detail: string;
  /** The likeliest first. */
  readonly missed: readonly Commit[];
}

interface Group extends Pick<ReadGroup, 'statement' | 'pattern' | 'detail'> {
  times: number;
  readonly nodes: Set<NodeId>;
  readonly missed: Map<string, UnseenWrite>;
}

/** The report travels in one line of the control socket. */
const most = { groups: 100, writes: 5, tables: 10, statement: 2000, text: 600 };

/** Counts findings by statement, in bounded memory. */
export class ReadGroups {
  unlisted = 0;
  readonly #groups = new Map<string, Group>();

  add({ name: { statement, pattern }, node, detail, missed }: ReadFinding): void {
    if (!this.#groups.has(pattern) && this.#groups.size < most.groups)
      this.#groups.set(pattern, {
        statement,
        pattern,
        detail,
        times: 0,
        nodes: new Set(),
        missed: new Map(),
      });
    const group = this.#groups.get(pattern);
    if (group === undefined) {
      this.unlisted += 1;
      return;
    }
    group.times += 1;
    group.nodes.add(node);
    for (const [key, [newest]] of Map.groupBy(missed, (commit) => commit.pattern)) {
      const write = group.missed.get(key) ?? {
        statement: cutOutMiddle(newest!.statement, most.text),
        tables: newest!.tables.slice(0, most.tables),
        times: 0,
      };
      if (write.times > 0 || group.missed.size < most.writes)
        group.missed.set(key, { ...write, times: write.times + 1 });
    }
  }

  list(): readonly ReadGroup[] {
    return [...this.#groups.values()].map(({ nodes, missed, ...group }) => ({
      statement: cutOutMiddle(group.statement, most.statement),
      pattern: group.pattern.slice(0, most.text).toWellFormed(),
      detail: cutOutMiddle(group.detail, most.text),
      times: group.times,
      nodes: [...nodes],
      missed: [...missed.values()].toSorted((a, b) => b.times - a.times),
    }));
  }
}
