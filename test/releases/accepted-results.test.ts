import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { canRunProject } from './installed.ts';
import { copyProject, runProgram } from './interface/programs.ts';
import { listVariants } from './releases.ts';
import { acceptedName, failingLines, twoStoresName } from './stored/accepted-results.ts';

type Sections = Readonly<Record<string, readonly { readonly reason: string }[]>>;

interface Reviewed {
  readonly runs?: readonly { readonly accepted?: { readonly reason: string } }[];
  readonly staleReads?: { readonly accepted?: readonly { readonly reason: string }[] };
}

const reasonsOf = (entries: Sections[string] = []) => entries.map(({ reason }) => reason).toSorted();

async function runWithFile(text: string, project: string, line: string, flags: readonly string[] = []) {
  const cwd = copyProject(project, tempDir());
  writeFileSync(join(cwd, acceptedName), text);
  const { exitCode, printed } = await runProgram(root, cwd, line, flags);
  const { runs, staleReads } = printed as Reviewed;
  const applied = runs?.flatMap(({ accepted }) => accepted ?? []) ?? staleReads?.accepted;
  return { exitCode, printed, applied, textAfter: readFileSync(join(cwd, acceptedName), 'utf8') };
}

describe.for(listVariants(acceptedName))('the accepted results of %s', async ([, text]) => {
  const sections = parse(text) as Sections;

  for (const [section, { project, line }] of Object.entries(failingLines[acceptedName]!))
    test.runIf(await canRunProject(project))(`${section}: each entry still applies`, async () => {
      const { exitCode, applied, textAfter } = await runWithFile(text, project, line);
      expect(reasonsOf(applied)).toEqual(reasonsOf(sections[section]));
      expect(applied).not.toHaveLength(0);
      expect({ exitCode, textAfter }).toEqual({ exitCode: 0, textAfter: text });
    });
});

describe.for(listVariants(twoStoresName))('the accepted results of %s for two stores', async ([, text]) => {
  const sections = parse(text) as Sections;

  // One run shows both: `--accept` would replace an entry that no longer applies by a new one without a reason.
  for (const [section, { project, line }] of Object.entries(failingLines[twoStoresName]!))
    test.runIf(await canRunProject(project))(
      `${section}: each entry still applies, and --accept keeps it`,
      async () => {
        const { exitCode, printed, applied, textAfter } = await runWithFile(text, project, line, [
          '--accept',
        ]);
        expect(reasonsOf(applied)).toEqual(reasonsOf(sections[section]));
        expect(printed).toMatchObject({
          runs: [{ store: 'postgres' }, { store: 'redis' }],
          acceptance: { isSaved: true, added: [], gone: [] },
        });
        expect({ exitCode, textAfter }).toEqual({ exitCode: 0, textAfter: text });
      },
    );
});

for (const [name, lines] of Object.entries(failingLines))
  test.for(listVariants(name))(
    `--accept adds a result to ${name} of %s, and keeps its entries, reasons and comments`,
    async ([, text]) => {
      const incr = 'replab incr other --as-app';
      const line = `sweep --accept --only 1:lose-reply -- sh -c '${incr} || ${incr}'`;
      const { exitCode, textAfter } = await runWithFile(text, 'replab', line);
      const [before, after] = [parse(text) as Sections, parse(textAfter) as Sections];
      expect(exitCode).toBe(0);
      expect(after['sweep']).toHaveLength(before['sweep']!.length + 1);
      for (const section of Object.keys(lines))
        expect(after[section]!.filter(({ reason }) => reason !== '')).toMatchObject(before[section]!);
      expect(textAfter).toContain('# A comment of the user.');
    },
  );
