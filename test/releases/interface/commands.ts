/** Asks a build for its commands, options, topics, exit codes, error codes and labs. */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { CommandRow } from '../../../src/app/cli/application.ts';
import { InterfaceRecord, kindOfText } from './record.ts';

interface Listed {
  readonly errors: readonly { code: string; exit: number; outcome: string; definite: boolean }[];
}

export async function readCommands(checkout: string): Promise<InterfaceRecord> {
  const record = new InterfaceRecord();
  const run = (args: readonly string[], input = ''): string =>
    execFileSync(join(checkout, 'bin/replab'), args, {
      input,
      encoding: 'utf8',
      env: { ...process.env, NO_COLOR: '1' },
    });

  const names: string[] = [];
  for (const { title, rows } of readTables(run(['help', '--all']))) {
    if (/every command/i.test(title)) addOptions(record, 'every command', rows);
    else if (/^(Topics|Exit codes)(:|$)/.test(title))
      for (const { head } of rows) record.add(title.split(':')[0]!.toLowerCase(), '.', kindOfText(head));
    else names.push(...rows.map(({ head }) => head).filter((head) => /^[a-z-]+$/.test(head)));
  }

  // One shell prints all pages, because a process for each would take ten seconds.
  const pages = run(['shell'], names.map((name) => `help ${name}\nversion --json\n`).join('')).split(
    /^\{"schema":"replab\.version.*$/m,
  );
  for (const [i, name] of names.entries()) {
    const section = `replab ${name}`;
    record.add(section, '.', 'command');
    for (const { title, rows } of readTables(pages[i]!)) {
      if (/^Options( of --|$)/.test(title)) addOptions(record, section, rows);
      if (title !== 'Arguments') continue;
      for (const [place, { head }] of rows.entries()) addValues(record, section, `.${place + 1}`, head);
    }
  }

  for (const { code, exit, outcome, definite } of (JSON.parse(run(['errors', '--json'])) as Listed).errors)
    record.add(`errors with exit ${exit}, ${outcome}`, `.${code}`, definite ? 'definite' : 'indefinite');
  for (const path of globSync(['bin/replab*', 'labs/*.md', 'labs/engines/*.md'], { cwd: checkout }))
    record.add('files', '.', kindOfText(path));
  for (const path of globSync(join(checkout, 'src/**/*.ts'))) {
    for (const [name] of readFileSync(path, 'utf8').matchAll(/\bREPLAB_[A-Z_]+/g))
      record.add('variables', '.', kindOfText(name));
  }
  await addCompletedWords(record, checkout);
  return record;
}

/** The help names workloads, claims and conditions only in prose. Completion has them as lists. */
async function addCompletedWords(record: InterfaceRecord, checkout: string): Promise<void> {
  // Up to 73d7577c, the table of all commands is in the second place.
  const [table] = ['src/app/main', 'src/**/commands'].flatMap((dir) =>
    globSync(join(checkout, dir, 'commands.ts')),
  );
  const { commands } = (await import(pathToFileURL(table!).href)) as { commands: Record<string, CommandRow> };
  const noClusters = { root: join(checkout, 'no-state'), cluster: () => null };
  for (const row of Object.values(commands)) {
    const { name, args, options } = await row.load();
    const inputs = [
      ...Object.values(args).map((arg, i) => [`.${i + 1}`, arg] as const),
      ...Object.entries(options).map(([long, option]) => [`.--${long}`, option] as const),
    ];
    for (const [path, { completes }] of inputs) {
      // The codes of `errors` have sections of their own.
      if (completes?.kind !== 'words' || name === 'errors') continue;
      for (const { word } of completes.words(noClusters, []))
        record.add(`replab ${name}`, path, `'${word.replace(/[:=].*/, '')}'`);
    }
  }
}

interface Row {
  readonly head: string;
  readonly text: string;
}

function readTables(help: string): { title: string; rows: Row[] }[] {
  return help.split('\n\n').map((block) => {
    const [title, ...lines] = block.trim().split(/\n {2}(?=\S)/);
    const rows = lines.map((line) => {
      const [head, ...rest] = line.split(/\s{2,}/);
      return { head: head!, text: rest.join(' ') };
    });
    return { title: title!, rows };
  });
}

function addOptions(record: InterfaceRecord, section: string, rows: readonly Row[]): void {
  for (const { head, text } of rows) {
    const [, short, long, value] = /^(?:(-\w), )?(--[\w-]+)(?: (.+))?$/.exec(head)!;
    const path = `.${long}`;
    if (value === undefined) record.add(section, path, 'flag');
    else addValues(record, section, path, value);
    if (short !== undefined) record.add(section, path, short);
    const fallback = /\(default ([^\s)]+)\)/.exec(text)?.[1];
    if (fallback !== undefined) record.add(section, path, `default=${fallback}`);
  }
}

/** In a placeholder such as `none|K|all`, the words in lower case stand for themselves. */
function addValues(record: InterfaceRecord, section: string, path: string, placeholder: string): void {
  for (const word of placeholder.split('|'))
    record.add(section, path, /^[a-z-]+$/.test(word) ? kindOfText(word) : 'value');
}
