/**
 * Whether the histories have all writes to a real engine. An empty file stands for each fact, and whatever ends the
 * fact removes the file. So a full disk, or a cluster of an older release, leads to doubt and never to a wrong answer.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makePrivateDir, paths } from './state-dir.ts';

const doubts = {
  'password-is-secret': 'other clients may have the password from `replab url`',
  'writes-are-recorded': '`sql` or the library may have written',
} as const;

type ClientFact = keyof typeof doubts;

export function beginClientFact(dir: string, fact: ClientFact): void {
  makePrivateDir(paths.histories(dir));
  writeFileSync(locateFact(dir, fact), '', { mode: 0o600 });
}

export function endClientFact(dir: string, fact: ClientFact): void {
  rmSync(locateFact(dir, fact), { force: true });
}

/** Why servers that ask for a password may have taken writes that no history has; null if they cannot have. */
export function explainUnseenClients(dir: string): string | null {
  const ended = (Object.keys(doubts) as ClientFact[]).find((fact) => !existsSync(locateFact(dir, fact)));
  return ended === undefined ? null : doubts[ended];
}

function locateFact(dir: string, fact: ClientFact): string {
  return join(paths.histories(dir), fact);
}
