/**
 * A check of a history is only valid if the history has all writes. On a real engine, other clients can write past it. For
 * example, once `replab url` has printed the password, any program may have written.
 *
 * An empty file stands for each fact that rules this out, and whatever ends the fact removes the file. So a full disk, or a
 * cluster of an older release, leads to an inconclusive result, and never to a wrong one.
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

/** Why servers that ask for a password may have taken writes that no history has; null if they cannot have. */
export function explainUnseenClients(dir: string): string | null {
  const ended = (Object.keys(reasonsIfEnded) as ClientFact[]).find(
    (fact) => !existsSync(locateFact(dir, fact)),
  );
  return ended === undefined ? null : reasonsIfEnded[ended];
}

function locateFact(dir: string, fact: ClientFact): string {
  return join(paths.histories(dir), fact);
}
