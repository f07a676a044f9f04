/**
 * A check of a history, the recorded operations of clients, is only valid if the history has all writes. On a real
 * engine, clients can write unrecorded. For example, once `replab url` has printed the password, any program can.
 *
 * Two facts together rule that out: the password is still secret, and all of replab's own writes were recorded. Each
 * has an empty file, which exists while the fact holds. So a file that could not be written, or that an older release
 * never wrote, leads to an inconclusive result, and never to a wrong one.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makePrivateDir, paths } from './state-dir.ts';

const reasonsIfEnded = {
  'password-is-secret': 'other clients may have the password from `replab url`',
  'writes-are-recorded': '`sql` or the library may have written',
} as const;

type ClientFact = keyof typeof reasonsIfEnded;

export function beginClientFact(dir: string, fact: ClientFact): void {
  makePrivateDir(paths.histories(dir));
  writeFileSync(locateFact(dir, fact), '', { mode: 0o600 });
}

export function endClientFact(dir: string, fact: ClientFact): void {
  rmSync(locateFact(dir, fact), { force: true });
}

/** Why the servers may have taken writes that no history has; null if they cannot have. */
export function explainUnseenClients(dir: string): string | null {
  const ended = (Object.keys(reasonsIfEnded) as ClientFact[]).find(
    (fact) => !existsSync(locateFact(dir, fact)),
  );
  return ended === undefined ? null : reasonsIfEnded[ended];
}

function locateFact(dir: string, fact: ClientFact): string {
  return join(paths.histories(dir), fact);
}
