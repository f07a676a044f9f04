import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { applyOptionsFile } from '../../../src/app/main/options-file.ts';
import { parseWords } from '../../../src/app/cli/parse.ts';
import { drillCommand } from '../../../src/app/testing/commands/drill.ts';
import { sweepCommand } from '../../../src/app/testing/commands/sweep.ts';
import { upCommand } from '../../../src/app/commands/clusters/up.ts';
import { root } from '../../support/root.ts';
import { enterTempDir } from '../../support/until.ts';

async function wordsOf(text: string, flags: readonly string[] = [], path = 'replab.yaml') {
  mkdirSync(join(enterTempDir(), 'db'));
  writeFileSync(path, text);
  return (await applyOptionsFile(upCommand, parseWords(upCommand, flags), path)).parsed.words;
}

test('the file of the manual gives its flags', async () => {
  const [, text] = /```yaml\n(.*?)```/s.exec(readFileSync(join(root, 'docs/running.md'), 'utf8'))!;
  expect((await wordsOf(text!)).join(' ')).toBe(
    '--engine=postgres --database=shop --init=schema.sql --init=rows.sql --setup=npm run migrate --lag=1s --address=stale --config=statement_timeout=5s --config=n2:work_mem=8MB --env=READ_URL=replicas',
  );
});

test.for<[string, string[], string[]]>([
  ['# nothing\n', [], []],
  ['\uFEFFwriteTimeout: 2 s\r\nleave_up: yes\r\n', [], ['--write-timeout=2s']],
  [
    'config: {a: 1.10, b: off, c: 007, d: ""}',
    [],
    ['--config=a=1.10', '--config=b=off', '--config=c=007', '--config=d='],
  ],
  ['nodes: 2\ninit: [a, b]', ['--nodes=5', '--init=c'], []],
  ['config: [a=1, b=2]', ['--config=a=3'], ['--config=b=2']],
  ['sync: none\nnodes: 5', ['--preset=consensus'], ['--nodes=5']],
])('%j with %j adds %j', async ([text, flags, added]) => {
  expect(await wordsOf(text, flags)).toEqual([...added, ...flags]);
});

test.for([
  ['', [], false],
  ['', ['--strict', '--no-strict'], true],
  ['', ['--no-strict', '--strict'], false],
  ['strict: false', [], true],
  ['strict: false', ['--strict'], false],
  ['strict: true', ['--no-strict'], true],
] as const)('the last word on strictness counts: %j with %j', async ([text, flags, isLenient]) => {
  enterTempDir();
  writeFileSync('replab.yaml', text);
  const { parsed } = await applyOptionsFile(sweepCommand, parseWords(sweepCommand, flags), 'replab.yaml');
  expect(parsed.input.options['no-strict']).toBe(isLenient);
});

test('a drill ignores `leave-up` and `test` in the file', async () => {
  enterTempDir();
  writeFileSync('replab.yaml', 'leave-up: true\ntest: a\nprobe: b');
  const file = await applyOptionsFile(drillCommand, parseWords(drillCommand, []), 'replab.yaml');
  expect(file).toMatchObject({ command: 'b', parsed: { words: [] } });
});

test.for([
  ['upstream: A\nengine:\nsetup: migrate\nwith: redis\nenv: [B]', [], ['--upstream=A', '--env=B']],
  ['engine: postgres\nsync: 1\njobs: 2', ['--upstream=A'], ['--upstream=A']],
  ['upstream: A\nengine: postgres', ['--upstream=none'], ['--engine=postgres', '--upstream=none']],
] as const)(
  'a drill takes no key of a cluster beside an upstream: %j with %j',
  async ([text, flags, words]) => {
    enterTempDir();
    writeFileSync('replab.yaml', text);
    const file = await applyOptionsFile(drillCommand, parseWords(drillCommand, flags), 'replab.yaml');
    expect(file).toMatchObject({ parsed: { words }, ignoresSecondStore: text.includes('with') });
  },
);

test('paths and commands begin in the folder of the file', async () => {
  const words = await wordsOf('init: [a.sql, /b.sql]\nsetup: make', [], 'db/test.yaml');
  expect(words).toEqual(['--init=db/a.sql', '--init=/b.sql', `--setup=cd ${process.cwd()}/db || exit; make`]);
});

test.for([
  ['nodes: 2\nengin: postgres', 'line 2: There is no option "engin". Did you mean engine?'],
  ['\n\nnodes: many', 'line 3: --nodes is "many"'],
  ['nodes:\n  - 1\n  - 2', 'line 3: nodes takes only one value'],
  ['nodes: 1\nnodes: 2', 'line 2: This is not valid YAML'],
  ['nodes: 1\nlag:', 'line 2: lag has no value'],
  ['env:\n  A: replicas\n  B: prot', 'line 3: --env is "B=prot"'],
  ['leave-up: perhaps', 'line 1: leave-up is "perhaps"'],
  ['nodes:\u00A01\nlag: 1s', 'line 1: Replace the no-break space'],
  ['```yaml\nnodes: 1\n```', 'line 1: Remove this fence'],
  ['test:\n  command: pytest', 'line 2: YAML does not read'],
  ['test: [npm, test]', 'line 1: YAML does not read'],
  ['test:\n  echo a\n  false', 'line 1: YAML does not read'],
  ['test: ! true', 'line 1: YAML does not read'],
  ['test:', 'line 1: test has no value'],
  ['probe: |\n  # to do', 'line 1: probe has no value'],
  [
    "probe: curl -H 'A: b'",
    'line 1: This is not valid YAML. Nested mappings are not allowed in compact mappings. If a value contains a colon',
  ],
  ['- nodes', 'line 1: Expected one option per line'],
  ['nodes: &a 1\nshards: *a', 'line 2: replab reads no aliases'],
  [`nodes: 1\ninit: ${'['.repeat(8)}${']'.repeat(8)}`, 'line 2: An options file has at most 8 levels'],
])('%j names its line', async ([text, message]) => {
  await expect(wordsOf(text!)).rejects.toThrow(`replab.yaml, ${message}`);
});
