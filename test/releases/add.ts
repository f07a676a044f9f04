/** `npm run release:add -- REV|FOLDER [--only PART]` records a release: see README.md. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from '../support/root.ts';
import { collectAnswers, recordAnswers } from './interface/answers.ts';
import { readCommands } from './interface/commands.ts';
import { readDeclaredJson } from './interface/declared.ts';
import { keepLabs } from './interface/labs.ts';
import { findLibraryEntry, readLibraryTypes } from './interface/library.ts';
import { programLines, recordPrograms } from './interface/programs.ts';
import { recordLinks } from './playground/links.ts';
import { findInterfaceFolder, listReleases } from './releases.ts';
import { failingLines, makeAcceptedFile } from './stored/accepted-results.ts';
import { makeStoredData } from './stored/make.ts';
import { makeOptionsFile } from './stored/options-file.ts';

const parts = ['interface', 'stored', 'accepted', 'options', 'playground'];
const scratch = mkdtempSync(join(tmpdir(), 'rl-add-'));
try {
  await addRelease();
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

async function addRelease(): Promise<void> {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: { only: { type: 'string' } },
  });
  if (positionals.length !== 1 || ![undefined, ...parts].includes(values.only))
    throw new Error(`Usage: npm run release:add -- REV|FOLDER [--only ${parts.join('|')}]`);
  const given = resolve(process.env['INIT_CWD'] ?? '', positionals[0]!);
  const checkout = existsSync(join(given, 'package.json')) ? given : build(positionals[0]!);
  if (!existsSync(findLibraryEntry(checkout, 'types')))
    throw new Error(`${checkout} is not built. Run \`npm ci\` there.`);

  const commit = git(checkout, 'rev-parse', 'HEAD');
  const name = listReleases().find((one) => commit.startsWith(one)) ?? commit.slice(0, 8);
  const folder = join(import.meta.dirname, name);
  // The release must not see the clusters of the user.
  process.env['XDG_STATE_HOME'] = join(scratch, 'state');
  mkdirSync(folder, { recursive: true });
  const wants = (part: string): boolean => (values.only ?? part) === part;
  if (wants('interface')) await replaceInterface(checkout, name);
  if (wants('stored')) await makeStoredData(checkout, folder);
  if (wants('accepted'))
    for (const file of Object.keys(failingLines)) await makeAcceptedFile(checkout, folder, file, scratch);
  if (wants('options')) await makeOptionsFile(checkout, folder, scratch);
  if (wants('playground')) await recordLinks(checkout, folder, scratch);
  process.stdout.write(`Wrote ${relative(root, folder)}. Commit it.\n`);
}

function build(revision: string): string {
  const commit = git(root, 'rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`);
  const checkout = join(scratch, 'checkout');
  git(root, 'clone', '--shared', '--no-checkout', '.', checkout);
  git(checkout, 'checkout', '--detach', commit);
  execFileSync('npm', ['ci', '--no-audit', '--no-fund'], { cwd: checkout, stdio: 'inherit' });
  return checkout;
}

function git(cwd: string, ...args: readonly string[]): string {
  return execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** Records the interface of this release, and removes those of all others. */
async function replaceInterface(checkout: string, release: string): Promise<void> {
  const folder = findInterfaceFolder(release);
  const records = {
    commands: await readCommands(checkout),
    declared: readDeclaredJson(checkout),
    library: readLibraryTypes(findLibraryEntry(checkout, 'types')),
    answers: recordAnswers(await collectAnswers(checkout)),
  };
  mkdirSync(folder, { recursive: true });
  for (const [name, record] of Object.entries(records))
    writeFileSync(join(folder, `${name}.txt`), record.format());
  keepLabs(checkout, folder);
  for (const project of Object.keys(programLines)) {
    const record = await recordPrograms(checkout, project, scratch);
    writeFileSync(join(folder, `programs-${project}.txt`), record.format());
  }

  for (const other of listReleases())
    if (other !== release) rmSync(findInterfaceFolder(other), { recursive: true, force: true });
}
