import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { readTopics } from '../../src/app/cli/topics.ts';
import { codeBlocksOf } from '../house/markdown.ts';
import { installed } from '../support/installed.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { cluster, shell } from './replab.ts';

/** The commands of each page, as they stand there: the blocks of a page are one session. */
const scripts = readTopics().flatMap(({ name }) => {
  const page = `docs/${name}.md`;
  const blocks = codeBlocksOf(page, 'sh');
  return blocks.length === 0 ? [] : [{ page, script: blocks.join('') }];
});

/** The statements of a page about the output of its commands. */
const promised: Readonly<Record<string, RegExp>> = {
  'docs/by-hand.md':
    /^ok 1@n1\/3, on 1 of 3 nodes$[^]*^Oslo$[^]*^Lima$[^]*: 2 leaders[^]*n1 has 1 entry that n2 lacks[^]*1 acknowledged write is lost[^]*"Rome"[^]*^Kyiv$/m,
  'docs/failovers.md': /^no acknowledged write is lost$[^]*order-1 +"book"/m,
  'docs/fault-kinds.md': /^f1 +link n1:n2[^]*^f2 +isolate n3/m,
  'docs/sweeps.md': /^written twice[^]*visits is 2; the clean run left 1[^]*^exit 1$/m,
  'docs/leaderless.md':
    /not exist according to n3[^]*^Oslo$[^]*^milk\neggs$[^]*^1 key copied[^]*in place of[^]*partitions moved[^]*^pears$/m,
  'docs/lost-writes.md': /order-1 +"book"/,
  'docs/multi-leader.md': /^1 conflict: 1 open[^]*^B\nC$[^]*^2$[^]*^\["milk","tea"\]$[^]*1 of 2 paths/m,
  'docs/traps.md': /^the client saw an error$[^]*^1$[^]*^f1 fired at n1: .*visits/m,
  'docs/own-database.md': /^ann$/m,
  'docs/own-nodes.md': /^Rome$[^]*^Lima$[^]*^Rome$/m,
  'docs/sql-tables.md': /^ann$/m,
  'docs/redis-clients.md': /^hello$/m,
  'docs/shards.md': /^2$[^]*^1$/m,
  'docs/sessions.md': /^1$[^]*^2$/m,
};

const others = ['redis-cli', 'redis-benchmark'];
const hasOthers = installed(others, 'apt-get install redis-tools');

describe('commands that a page shows', () => {
  for (const { page, script } of scripts) {
    const runs = hasOthers || !others.some((name) => script.includes(`${name} `));
    test.runIf(runs)(`in ${page}, do what it says`, async () => {
      const { env, json } = shell();
      // One process for all lines of a topic is faster, where they need no other program.
      const isPlain = !/[$|]|^echo /m.test(script);
      const lines = script.replaceAll(/^(?:export|unset) REPLAB_CLUSTER.*/gm, '');
      const [program, args] = isPlain
        ? ['replab', ['shell', '-c', 'example']]
        : ['bash', ['-eo', 'pipefail', '-c', script]];
      const { exitCode, all } = await execa(program, args, {
        cwd: tempDir(),
        input: isPlain ? lines : '',
        env,
        extendEnv: false,
        all: true,
        reject: false,
      });
      expect(exitCode, all).toBe(0);
      expect(all).toMatch(promised[page] ?? '');
      expect(await json('ls')).toMatchObject({ clusters: [] });
    });
  }

  test('leave a running c1 alone if a reader pastes them', async () => {
    const { env, ok, json } = await cluster('--nodes', '1');
    await ok('put', 'mine', 'precious');
    const [block] = codeBlocksOf('docs/lost-writes.md', 'sh');
    await execa('sh', ['-ec', block!], { cwd: tempDir(), env, extendEnv: false });
    expect(await json('get', 'mine')).toMatchObject({ value: 'precious' });
  });

  test('end the clusters that they start', () => {
    expect(scripts.length).toBeGreaterThan(4);
    expect(scripts.filter(({ script }) => !/^replab (down|sweep)\b/m.test(script))).toEqual([]);
  });
});

test('the test that docs/library.md shows passes in a project that has replab', async () => {
  const project = tempDir();
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(root, join(project, 'node_modules/replab'));
  writeFileSync(join(project, 'replab.test.mts'), codeBlocksOf('docs/library.md', 'ts').join(''));
  const { exitCode, all } = await execa(process.execPath, ['--test', 'replab.test.mts'], {
    cwd: project,
    env: shell().env,
    extendEnv: false,
    all: true,
    reject: false,
  });
  expect(exitCode, all).toBe(0);
  expect(all).toMatch(/ pass 1$/m);
});
