// @module-tag full
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../support/root.ts';
import { tempDir, until } from '../support/until.ts';
import { folderOf, kept, labOf } from './labs.ts';
import { shell, type Shell } from './replab.ts';
import { expectEnd, inTerminal, type Watching } from './watching.ts';

const weak = 'put x 2 --save w2\nexpect \'nodes[id="n2"].lag.entries = 1\'';

/** Two questions, one after the other on the same cluster. */
const twice = `${labOf({ weak, explain: 'It was {{ w2.at.text }}, event {{ last.seq }}.' }).replace('{{ last.seq }}', '{{ $count(nodes) }}')}

## Hints

- The first hint.
- The second.

## Predict again

And now?

- It is 3. <!-- y.value = "3" -->
- It is 4. <!-- y.value = "4" -->

## Once more

\`\`\`replab
put y 4
get y --save y
\`\`\`

## Explain it again

It is {{ y.value }}.
`;

/** A developer may have installed replab beside the clone. Hints then use the short name. */
const isInstalled = process.env['PATH']!.split(':').some(
  (folder) => folder !== join(root, 'bin') && existsSync(join(folder, 'replab')),
);

function go(own: Shell, dir: string, options = {}, flags = ''): Watching {
  // Higher than the pages, so that Enter goes to the next one.
  return inTerminal(own, `lab run one --dir ${dir} ${flags}`, { env: { CI: '' }, rows: 60, ...options });
}

async function reachQuestion({ terminal }: Watching): Promise<void> {
  await terminal.shows('Enter starts the cluster.');
  terminal.type('\r');
  await terminal.shows('$ replab put x 1  → ok');
  terminal.type('\r');
  await terminal.shows('Is it?');
}

function progress({ env }: Shell): unknown {
  return JSON.parse(readFileSync(join(env['XDG_STATE_HOME']!, 'replab', '.lab-progress.json'), 'utf8'));
}

describe('lab run, in a terminal', () => {
  test('predict, run, observe, explain, with keys alone; what was reached is kept', async () => {
    const own = shell();
    const dir = folderOf({ one: twice });
    const page = join(tempDir(), 'page.html');
    const opened = join(tempDir(), 'opened.html');
    const watching = go(
      own,
      dir,
      { env: { CI: '', BROWSER: `/no/browser:cp %s ${opened}` } },
      `--report ${page}`,
    );
    const { terminal } = watching;
    // Typed before there is a screen, which begins at the left all the same.
    terminal.type('jj');
    await reachQuestion(watching);
    expect(terminal.lines()[0]).toMatch(/^ A lab of a test +question 1 of 2/);
    await terminal.shows('Answer with a letter');
    terminal.type('\r');
    await terminal.shows('Enter run, once answered');
    terminal.type('h');
    await terminal.shows('The first hint.');
    terminal.type('b');
    await terminal.shows(/^ +›b\) No\./);
    await terminal.shows('Enter lock and run');
    terminal.type('\r');
    await terminal.shows('◆ You predicted b. The answer is a) Yes.');
    await terminal.shows(/n1.*leader/);
    expect(terminal.lines().join('\n')).not.toMatch(/--save|expect|event \d/);
    terminal.type('o');
    await terminal.shows(/^ The page is in/);
    expect(readFileSync(opened, 'utf8')).toContain('It was 1@n1/4');
    terminal.type('d');
    await terminal.shows('put x 2 --save w2');
    await terminal.shows(/lab-one-[0-9a-f]{4}$/);
    // The path of this terminal has the clone's `bin`, and that of another one may not. A long line is broken.
    const hint = /in another terminal:\s+([^]*?lab-\S+-[0-9a-f]{4})\b/.exec(terminal.lines().join('\n'))![1]!;
    const [program, cluster] = hint.replaceAll(/[\s\\]/g, '').split('watch-c');
    expect(program).toBe(isInstalled ? 'replab' : join(root, 'bin/replab'));
    expect(await own.ok('status', '-c', cluster!)).toContain('n1 leads');
    const named = await own.run(['status'], { env: { REPLAB_CLUSTER: cluster! } });
    expect(named.stdout).toContain('n1 leads');
    terminal.type('d\r');
    await terminal.shows('It was 1@n1/4, event 2.');
    terminal.type('bb');
    await terminal.shows('No. LOCKED');
    terminal.type('r');
    await terminal.shows('The answer is a) Yes.');
    terminal.type('\r\r');
    await terminal.shows('And now?');
    terminal.type('q');
    await expectEnd(watching, 0, /left the lab one at question 2 of 2. Right predictions: 0 of 1/);
    expect(progress(own)).toEqual({
      $schema: 'replab.lab-progress/1',
      one: { chapter: 1, answers: [false], done: false },
    });
    const story =
      /Yes\.<\/p>\s*<span[^>]*>. this happened.*?No\.<\/p>\s*<span[^>]*>your prediction.*?It was 1@n1\/4/s;
    expect(story.test(readFileSync(page, 'utf8'))).toBe(true);
    expect(kept(own)).toEqual([]);
    const again = go(own, dir);
    await again.terminal.shows('And now?');
    again.terminal.type('b\r');
    await again.terminal.shows('You were right: b) It is 4.');
    again.terminal.type('\r');
    await again.terminal.shows(/^ It is 4\./);
    again.terminal.type('\r');
    await again.terminal.shows('You have finished');
    again.terminal.type('\r');
    await expectEnd(again, 0, /finished the lab one. Right predictions: 1 of 2/);
    expect(kept(own)).toEqual([]);
  });

  test('left while it runs: nothing goes on', async () => {
    const own = shell();
    const watching = go(own, folderOf({ one: labOf({ weak: 'wait no-leader --timeout 10m' }) }));
    const { terminal } = watching;
    await reachQuestion(watching);
    terminal.type('s');
    await terminal.shows('› wait no-leader');
    terminal.type('q');
    await expectEnd(watching, 0, /left the lab one at question 1 of 1/);
    expect(kept(own)).toEqual([]);
  });

  test.for([
    ['Ctrl-C', null, 130],
    // replab sends itself SIGTERM then, so this is a test of both.
    ['SIGHUP', 'SIGHUP', 143],
  ] as const)(
    '%s: the terminal is given back, and nothing is left',
    { tags: 'commit' },
    async ([, signal, code]) => {
      const own = shell();
      const watching = go(own, folderOf({ one: labOf({ weak: 'wait no-leader --timeout 10m' }) }));
      const { terminal } = watching;
      await reachQuestion(watching);
      terminal.type('s');
      await terminal.shows('› wait no-leader');
      if (signal === null) terminal.type('\u0003');
      else process.kill(watching.pid(), signal);
      await expectEnd(watching, code, signal === null ? /lab run \S+\s+shell again/ : 'replab: ');
      expect(kept(own)).toEqual([]);
    },
  );

  test('what does not hold is told with what was seen; exit 1, and it is kept', async () => {
    const own = shell();
    const dir = folderOf({ one: labOf({ weak, after: 'expect \'nodes[id="n2"].lag.entries = 9\'' }) });
    const watching = go(own, dir);
    const { terminal } = watching;
    await reachQuestion(watching);
    terminal.type('a\r');
    await terminal.shows('nodes[id="n2"].lag.entries = 0');
    await terminal.shows('Something did not go as expected. r runs it again');
    terminal.type('q');
    await expectEnd(watching, 1, /What happened is kept in/);
    expect(kept(own)).toHaveLength(1);
  });

  test('with --ci, and where there is no terminal for it, lines', async () => {
    const own = shell();
    const dir = folderOf({ one: labOf({ weak }) });
    const watching = inTerminal(own, `lab run one --dir ${dir} --ci`, { env: { CI: '' }, columns: 120 });
    await watching.terminal.shows(/passed +one/);
    await expectEnd(watching, 0, /passed +one/);
  });
});

test('the first step of the course goes message by message: "ok" comes before the copies travel', async () => {
  const watching = inTerminal(shell(), 'lab run leader-follower', { env: { CI: '', REPLAB_MOTION: 'on' } });
  const { terminal } = watching;
  const screen = (): string => terminal.lines().join('\n');
  await terminal.shows('Enter starts the cluster.');
  terminal.type('\r');
  await until('slow motion', () => /► \d+\/\d+/.test(terminal.written()));
  terminal.type('-');
  await terminal.shows('speed 0.5x');
  terminal.type('+++');
  await terminal.shows('All nodes have the same data.');
  terminal.type('nnn');
  await terminal.shows('n1 answers "ok" to alice. Only n1 has the write.');
  expect(screen().match(/│ city +Oslo/g)).toHaveLength(1);
  terminal.type('n');
  await terminal.shows('Oslo►');
  terminal.type('q');
  await expectEnd(watching, 0, 'You left the lab');
});
