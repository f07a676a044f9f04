/** Errors of programs that read the changed rows from a log (change data capture). */
import { clusterFlag, defineError, replaceCluster } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { DefinitionFacts } from './facts.ts';

const { refused } = exitCodes;

function readAfter(facts: DefinitionFacts, position: string | number | null | undefined): string {
  const shard = typeof facts.shard === 'number' ? ` --shard ${facts.shard}` : '';
  return `\`replab log${clusterFlag(facts)} --cdc${shard} --after ${position}\``;
}

export const changeErrors = {
  'no-rows-in-log': defineError<'kind' | 'ships'>({
    exit: refused,
    what: (facts) => `A ${facts.kind} log does not say which rows changed.`,
    why: (facts) =>
      `Its entries contain ${facts.ships}. Only a database with the same data can turn them into rows.`,
    fix: (facts) =>
      `${replaceCluster(facts, 'a cluster whose log has rows', { log: 'logical' })} Or read the entries as they are: \`replab log${clusterFlag(facts)}\`.`,
  }),
  'position-discarded': defineError<'position' | 'common' | 'fix'>({
    exit: refused,
    what: (facts) => `The log of ${facts.node} does not contain ${facts.position}.`,
    why: (facts) =>
      facts.common
        ? `A failover has discarded the entries after ${facts.common}. A program that has read them has changes that the cluster has lost.`
        : 'A failover or a reset has discarded this entry, or the position belongs to another log.',
    fix: (facts) =>
      typeof facts.fix === 'string'
        ? facts.fix
        : facts.common
          ? `Undo those changes in your copy; \`replab lost${clusterFlag(facts)}\` lists the acknowledged ones. Then continue: ${readAfter(facts, facts.common)}.`
          : `Empty your copy, and read the log from its beginning: ${readAfter(facts, 0)}.`,
  }),
  'position-ahead': defineError<'position' | 'last'>({
    exit: refused,
    what: (facts) => `The log of ${facts.node} does not reach ${facts.position}.`,
    why: (facts) => `It ends at ${facts.last}. The node is behind, or the position belongs to another log.`,
    fix: (facts) =>
      `If the node is behind, wait for it: \`replab wait${clusterFlag(facts)} caught-up\`. Otherwise read the log from its beginning: ${readAfter(facts, 0)}.`,
  }),
  'cursor-foreign': defineError<'position'>({
    exit: refused,
    what: 'The cursor belongs to another log.',
    why: (facts) =>
      `The log of ${facts.node} has another entry at ${facts.position}. The cursor comes from another cluster, or from before \`down\` and \`up\`.`,
    fix: (facts) => `Empty your copy, and read the log from its beginning: ${readAfter(facts, 0)}.`,
  }),
  'cursor-newer': defineError<'found' | 'known'>({
    exit: refused,
    what: 'The cursor was written by a newer replab.',
    why: (facts) => `It has format ${facts.found}, and this replab reads only format ${facts.known}.`,
    fix: 'Use the newer replab.',
  }),
  'changes-trimmed': defineError<'base' | 'position'>({
    exit: refused,
    what: (facts) => `The log of ${facts.node} no longer has the changes up to ${facts.base}.`,
    why: 'The node has trimmed these entries, or has got a snapshot instead of them. A larger value of the setting log-keep keeps entries for longer.',
    fix: (facts) =>
      `Copy the present data with the command sink, or continue without these changes: ${readAfter(facts, facts.base)}.`,
  }),
};
