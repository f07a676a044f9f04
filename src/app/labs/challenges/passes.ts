/** The learner's progress: the challenges of the course that a program has passed. */
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { makePrivateDir } from '../../../cluster/state/state-dir.ts';
import { replaceUserFile } from '../../../cluster/user-files/replace.ts';
import { isNewerFormat } from '../../../lib/format-version.ts';
import { messageOf } from '../../../lib/text.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { findChallengesDir } from './evidence.ts';

const schema = 'replab.challenge-progress/1';
const passShape = v.object({ program: v.string(), seed: v.number(), at: v.string() });

/** The latest pass. `seed` is that of its first run. `at` is a time in the format of ISO 8601. */
export type Pass = v.InferOutput<typeof passShape>;

/** By the name of the challenge. Damaged entries are missing, and a file of a newer replab counts as empty. */
export function readPasses(root: string): Readonly<Record<string, Pass>> {
  return readOwnPasses(root) ?? {};
}

/** Returns a sentence if the pass could not be stored, or null. */
export function savePass(root: string, name: string, pass: Pass): string | null {
  const before = readOwnPasses(root);
  if (before === null)
    return `This pass is not recorded, because a newer replab has written ${findFile(root)}.`;
  try {
    makePrivateDir(findChallengesDir(root));
    // A file without a readable pass may be one that an editor has damaged.
    if (Object.keys(before).length === 0 && existsSync(findFile(root)))
      copyFileSync(findFile(root), `${findFile(root)}.damaged`);
    const text = `${JSON.stringify({ $schema: schema, ...before, [name]: pass })}\n`;
    replaceUserFile('challenge', findFile(root), text, 0o600);
    return null;
  } catch (error) {
    return `This pass is not recorded: ${messageOf(error)}`;
  }
}

/** Null if a newer replab has written the file. */
function readOwnPasses(root: string): Readonly<Record<string, Pass>> | null {
  const read = tryOr(
    () => JSON.parse(readFileSync(findFile(root), 'utf8').trimStart()) as Record<string, unknown> | null,
    null,
  );
  if (isNewerFormat(read?.['$schema'], schema)) return null;
  return Object.fromEntries(
    Object.entries(read ?? {}).filter((entry): entry is [string, Pass] => v.is(passShape, entry[1])),
  );
}

function findFile(root: string): string {
  return join(findChallengesDir(root), 'progress.json');
}
