/**
 * Errors of programs that read the changed rows from a log (change data capture).
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`.
 */
import { c, defineError, replaceCluster } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { DefinitionFacts } from './facts.ts';

const { refused } = exitCodes;

function readAfter(facts: DefinitionFacts, position: string | number | null | undefined): string {
  const shard = typeof facts.shard === 'number' ? ` --shard ${facts.shard}` : '';
  return `\`replab log${c(facts)} --cdc${shard} --after ${position}\``;
}

export const changeErrors = {
  'no-rows-in-log': defineError<'kind' | 'ships'>(
    refused,
    (f) => `A ${f.kind} log does not say which rows changed.`,
    (f) => `Its entries contain ${f.ships}. Only a database with the same data can turn them into rows.`,
    (f) =>
      `${replaceCluster(f, 'a cluster whose log has rows', { log: 'logical' })} Or read the entries as they are: \`replab log${c(f)}\`.`,
  ),
  'position-discarded': defineError<'position' | 'common' | 'fix'>(
    refused,
    (f) => `The log of ${f.node} does not contain ${f.position}.`,
    (f) =>
      f.common
        ? `A failover has discarded the entries after ${f.common}. A program that has read them has changes that the cluster has lost.`
        : 'A failover or a reset has discarded this entry, or the position belongs to another log.',
    (f) =>
      typeof f.fix === 'string'
        ? f.fix
        : f.common
          ? `Undo those changes in your copy; \`replab lost${c(f)}\` lists the acknowledged ones. Then continue: ${readAfter(f, f.common)}.`
          : `Empty your copy, and read the log from its beginning: ${readAfter(f, 0)}.`,
  ),
  'position-ahead': defineError<'position' | 'last'>(
    refused,
    (f) => `The log of ${f.node} does not reach ${f.position}.`,
    (f) => `It ends at ${f.last}. The node is behind, or the position belongs to another log.`,
    (f) =>
      `If the node is behind, wait for it: \`replab wait${c(f)} caught-up\`. Otherwise read the log from its beginning: ${readAfter(f, 0)}.`,
  ),
  'cursor-foreign': defineError<'position'>(
    refused,
    'The cursor belongs to another log.',
    (f) =>
      `The log of ${f.node} has another entry at ${f.position}. The cursor comes from another cluster, or from before \`down\` and \`up\`.`,
    (f) => `Empty your copy, and read the log from its beginning: ${readAfter(f, 0)}.`,
  ),
  'cursor-newer': defineError<'found' | 'known'>(
    refused,
    'The cursor was written by a newer replab.',
    (f) => `It has format ${f.found}, and this replab reads only format ${f.known}.`,
    'Use the newer replab.',
  ),
  'changes-trimmed': defineError<'base' | 'position'>(
    refused,
    (f) => `The log of ${f.node} no longer has the changes up to ${f.base}.`,
    'The node has trimmed these entries, or has got a snapshot instead of them. A larger value of the setting log-keep keeps entries for longer.',
    (f) =>
      `Copy the present data with the command sink, or continue without these changes: ${readAfter(f, f.base)}.`,
  ),
};
