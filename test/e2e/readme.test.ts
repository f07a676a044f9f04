import { execa } from 'execa';
import { expect, test } from 'vitest';
import { quoteWord } from '../../src/lib/shell-words.ts';
import { codeBlocksOf } from '../house/markdown.ts';
import { findSample } from '../house/samples.ts';
import { missingLines, splitTranscript } from '../house/transcripts.ts';
import { installedClone } from './installed-clone.ts';
import { shell } from './replab.ts';

/** A reader needs longer for a line than the election timeout of 1.5 s, and the results must not depend on that. */
const typing = 'sleep 2';

test('the commands of the README work from top to bottom, at human speed', async () => {
  // The script runs in smoke.test.ts, and the workflow and the drill in package.test.ts.
  const byHand = splitTranscript(findSample('README.md', '$ replab up --mode'));
  const install = codeBlocksOf('README.md', 'sh').join('').trimEnd().split('\n');
  const lines = [...install, ...byHand.map(({ line }) => line), 'replab down'];
  // Without a terminal, `watch` would print lines for ever.
  const type = (line: string) =>
    `echo ${quoteWord(`>>> ${line}`)}\n${line.replace('replab watch', '$& --once')}`;
  const script = lines.map(type).join(`\n${typing}\n`);
  const { env, json } = shell();
  const { exitCode, stdout } = await execa('bash', ['-ec', `exec 2>&1\n${script}`], {
    cwd: installedClone(),
    // The README itself has to make `replab` a command.
    env: { ...env, PATH: process.env['PATH'] },
    extendEnv: false,
    input: '',
    reject: false,
  });
  expect(exitCode, stdout).toBe(0);

  const outputOf = (start: string): string | undefined =>
    stdout.split(/^>>> /m).find((part) => part.startsWith(start));
  expect(outputOf('npm run demo')).toMatch(
    /get city --at n3\nOslo$[^]*^n1 killed[^]*^n2 leads epoch 2@n2$[^]*^ {2}replab lab next --tour$/m,
  );
  for (const { line, shown } of byHand) expect(missingLines(shown, outputOf(line)!), stdout).toEqual([]);
  expect(outputOf('replab watch')).toMatch(/1 .*write.* lost/);
  expect(await json('ls')).toMatchObject({ clusters: [] });
});
