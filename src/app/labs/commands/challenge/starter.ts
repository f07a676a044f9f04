import { spawnSync } from 'node:child_process';
import { lstatSync, readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { usageError } from '../../../../cluster/control/errors/errors.ts';
import { ownFile } from '../../../../cluster/os/own-files.ts';
import { replaceUserFile } from '../../../../cluster/user-files/replace.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import { advise } from '../../../../lib/advice.ts';
import { quoteLiterally } from '../../../../lib/shell-words.ts';
import { courseChallenges } from '../../../../verify/challenges/course.ts';
import type { DocumentResult } from '../../../cli/command.ts';

const languages = new Map([
  ['.ts', { language: 'TypeScript', findRunner: findNode }],
  ['.py', { language: 'Python', findRunner: (): string => 'python3' }],
]);

/** The Node.js on the PATH may be too old for TypeScript. The one that runs replab never is. */
function findNode(): string {
  const { stdout } = spawnSync('node', ['-p', 'process.features.typescript'], {
    encoding: 'utf8',
    timeout: 10_000,
  });
  return /^(?:strip|transform)/.test(stdout ?? '') ? 'node' : process.execPath;
}

export function writeStarter(files: readonly string[]): DocumentResult {
  const [given = 'node.ts', ...more] = files;
  const extension = extname(given).toLowerCase();
  // Node.js runs TypeScript only if the extension is in lower case.
  const path = given.replace(/\.ts$/i, '.ts');
  const found = languages.get(extension);
  if (found === undefined || more.length > 0)
    throw usageError(
      'challenge',
      '`challenge new` takes one file: node.ts for TypeScript, or node.py for Python.',
    );
  if (tryOr(() => lstatSync(path), null) !== null)
    throw usageError('challenge', `${path} exists already, and stays as it is. Name another file.`);
  replaceUserFile('challenge', path, readFileSync(ownFile(`docs/challenges/starter${extension}`), 'utf8'));
  const { language, findRunner } = found;
  const program = [findRunner(), path.replace(/^-/, './-')].map(quoteLiterally).join(' ');
  const first = courseChallenges[0]!.name;
  const json = { schema: 'replab.challenge-new/1', path, language, program };
  return {
    kind: 'document',
    json,
    text: () => `${path} is a node in ${language}. It passes echo; make it pass ${first}.`,
    next: [['echo', '--node-count 1 --time-limit 2 --', program], [first], [first, '--', program]].map(
      (words) => advise('challenge', null, words),
    ),
  };
}
