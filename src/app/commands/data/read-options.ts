import { isBrief, plain } from '../../../lib/style.ts';
import { needsUser, parseReadPolicy, type ReadPolicy } from '../../../cluster/client/session/read-policy.ts';
import type { SessionRead } from '../../../cluster/client/session/contract.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { lostNote } from '../shared/key-value.ts';

interface ReadWords {
  readonly at: string | null;
  readonly read: string | null;
  readonly as: string | null;
}

/** The nodes that `--at` or `--read` choose; null: the default nodes. */
export function chooseReadPolicy(command: string, { at, read, as }: ReadWords): ReadPolicy | null {
  if (at !== null && read !== null) throw usageError(command, 'Use either --at or --read.');
  if (at !== null) return { kind: 'node', selector: at, keepsLevel: true };
  const policy = read === null ? null : parseReadPolicy(read);
  if (policy === null || as !== null || !needsUser(policy)) return policy;
  throw usageError(command, `--read ${policy.kind} needs the name of the user: add \`--as NAME\`.`);
}

/** Clauses about the way that a read took. */
export function listReadNotes(read: SessionRead, style = plain): readonly string[] {
  const { node, lost, waited, moved, home, indeterminate } = read;
  return [
    ...waited.map((one) => `waited ${one.ms} ms at ${one.node}`),
    ...moved.map((one) =>
      isBrief(style) && one.why === 'not-seen-yet'
        ? `${one.node} is behind the token`
        : `${one.node} could not answer: ${one.why}`,
    ),
    ...(home === null || home === node ? [] : [`${node} answered instead of ${home}`]),
    ...(lost.length === 0 ? [] : [lostNote(lost)]),
    ...(indeterminate ? ['the outcome of an earlier write to this key by the same user is unknown'] : []),
  ];
}
