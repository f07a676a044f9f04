// @module-tag full
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { openTerminal } from '../support/terminal.ts';
import { until } from '../support/until.ts';
import { bin, cluster, reusedCluster } from './replab.ts';
import { expectEnd, watch, type Watching } from './watching.ts';

const reused = reusedCluster();

describe('watch, in a terminal', () => {
  test('keys: views, a fault and its end, a command, a filter, help; q leaves it and the cluster goes on', async () => {
    const own = await cluster('--nodes', '3');
    const watching = watch(own);
    const { terminal } = watching;
    await terminal.shows('n1 leads epoch 1@n1, all followers are up to date');
    expect(terminal.isAlternate()).toBe(true);
    terminal.type('jji');
    await terminal.shows(`$ replab isolate n3`);
    await terminal.shows('cut into {n1 n2}, {n3}');
    terminal.type('3');
    await terminal.shows('[3 links]');
    await terminal.shows(/^›n3 +✕ .* +✕ /);
    terminal.type(':put x "one two"\r');
    await terminal.shows(`$ replab put x 'one two'  ok 1@n1/`);
    await terminal.shows('n3 is 1 entry behind');
    terminal.type('4');
    await terminal.shows(/^x +one two +\(none\) +behind/);
    terminal.type('h');
    await terminal.shows(`$ replab heal  healed f1 (isolate n3)`);
    await terminal.shows('no key differs');
    await terminal.shows('equal on n1 n2 n3');
    await terminal.shows(/^x +one two *$/);
    terminal.type('5/isol');
    await terminal.shows(' / isol');
    await until('only what passes', () => !terminal.lines().some((line) => line.includes('f1 ended')));
    terminal.type('\r');
    await terminal.shows(/\/isol +$|\/isol/);
    terminal.type('\u001B');
    await terminal.shows('The cut f1 ended');
    terminal.type('?');
    await terminal.shows('keys of this screen');
    terminal.type('q1');
    await terminal.shows('[1 map]');
    terminal.type('q');
    await expectEnd(watching, 0, /The cluster c1 goes on[^]* status -c c1`[^]* down -c c1`/);
    expect(await own.ok('get', 'x')).toBe('one two\n');
  });

  test('the prompt completes the nodes of the watched cluster, and has a history and a cursor', async () => {
    const { terminal } = watch(await reused());
    await terminal.shows(/x kill +s start +h heal +: cmd +p partition/);
    terminal.type(':isol\t');
    await terminal.shows(' : replab isolate █');
    terminal.type('n\t');
    await terminal.shows(/^ +n1 +n2/);
    terminal.type('\u0015get nokey\r');
    await terminal.shows('there is no such key');
    terminal.type(':\u001B[A\u001B[D\u001B[200~名\u001B[201~');
    await terminal.shows('名');
    expect(terminal.lines().at(-2)).toMatch(/^ : replab get noke名│y *$/);
  });

  test('l starts a load and stops it, and x shows a failure on the dashboard', async () => {
    const own = await cluster('--nodes', '3');
    const { terminal } = watch(own);
    await terminal.shows('Press l to start a load');
    terminal.type('l');
    await terminal.shows('what it costs');
    terminal.type('xy');
    await terminal.shows(/n1 +✕ killed +.*last answered/);
    terminal.type('l');
    await terminal.shows('l1: register, 10 clients');
    expect(await own.json('load', 'ls')).toMatchObject({ loads: [{ id: 'l1', state: 'ended' }] });
  });

  test('a write plays in slow motion, waits at a cut, and the screen comes to rest', async () => {
    const own = await cluster('--nodes', '3', '--election-timeout', '1h');
    await own.ok('put', 'city', 'Bern');
    const watching = watch(own, '', { env: { REPLAB_MOTION: 'on' } });
    const { terminal } = watching;
    // Slow motion starts from a poll before the write. The first frame comes without one, and has no values yet.
    await terminal.shows(/│ city +Bern/);
    await terminal.shows('All nodes have the same data.');
    terminal.type('i');
    await terminal.shows('✕ cut');
    terminal.type('w\r');
    await terminal.shows('"Oslo" is held ► ✕ cut');
    await terminal.shows('The nodes differ in city');
    terminal.type('h');
    await terminal.shows('All nodes have the same data.');
    expect(terminal.written()).toMatch(/► \d\/\d/);
    terminal.type('q');
    await expectEnd(watching, 0, 'The cluster c1 goes on');
  });

  test('keys alone make a stale read and a split brain', async () => {
    const own = await cluster('--nodes', '3');
    const watching = watch(own);
    const { terminal } = watching;
    const press = async (keys: string, shown: string): Promise<void> => {
      terminal.type(keys);
      await terminal.shows(shown);
    };
    await terminal.shows('n1 leads epoch');
    await press('w\r', 'put city Oslo --at n1 --as alice  ok');
    await own.ok('wait', 'caught-up');
    await press('i', 'cut into');
    await press('w\r', 'put city Lima --at n1 --as alice  ok');
    await press('jv', 'get city --at n2 --as bob  Oslo');
    await terminal.shows('bob: get city → Oslo  ! STALE');
    await press('m', 'y / n');
    await press('y', '2 leaders');
    await press('w\r', 'put city Rome --at n2 --as bob  ok');
    await terminal.shows('alice: put city Lima → ok  ✕ LOST');
    await terminal.shows('bob: get city → Oslo  ! newer write is lost');
    expect((await own.run(['watch', '--once'])).stdout).toMatch(
      /alice: put city Lima → ok[^]*bob: put city Rome → ok[^]*city +Lima ≠.*(?: city +Rome +│.*){2}/,
    );
    await press('kv', 'get city --at n1 --as alice  Lima');
    await press('h', 'healed f1');
    await terminal.shows(/^ +1 acknowledged write is lost *$/m);
    await press('5', 'n1 discarded an acknowledged write of city');
    await terminal.shows(/^ . 1 acknowledged write is lost/);
    terminal.type('q');
    await expectEnd(watching, 0, /The cluster c1 goes on/);
  });

  test('a leader dies before your eyes, and another is promoted; what would lose something asks', async () => {
    const own = await cluster('--nodes', '3');
    await own.ok('isolate', 'n3');
    await own.ok('put', 'x', '1');
    const watching = watch(own, '--ascii', { columns: 120, rows: 40 });
    const { terminal } = watching;
    await terminal.shows('n3 is 1 entry behind');
    terminal.type('x');
    await terminal.shows('kill n1, as if its machine failed?');
    terminal.type('n');
    await until(
      'the question to go',
      () => !terminal.lines().some((line) => line.includes('as if its machine')),
    );
    terminal.type('xy');
    await terminal.shows('no leader: writes are refused');
    await terminal.shows(`next: replab promote n2 (m on n2)`);
    terminal.type('jjm');
    await terminal.shows('Promote it all the same');
    terminal.type('y');
    await terminal.shows(`$ replab promote n3 --force  n3 leads epoch 2@n3`);
    await terminal.shows(/n3 leads epoch 2@n3/);
    expect(terminal.lines().join('')).toMatch(/^[ -~]*$/);
    terminal.type('q');
    await expectEnd(watching, 0, /The cluster c1 goes on/);
  });

  test('a command says what it says elsewhere, as plain text; one without an end, or that asks for more, is refused', async () => {
    const own = await reused();
    const watching = watch(own, '-c c1', { columns: 160, rows: 40, env: { NO_COLOR: undefined } });
    const { terminal } = watching;
    await terminal.shows('n1 leads epoch');
    const answers = async (typed: string, answer: string): Promise<void> => {
      terminal.type(`:${typed}\r`);
      await terminal.shows(`$ replab -c c1 ${typed}  ${answer}`);
      expect(terminal.lines().join('\n')).not.toContain('u{1b}');
    };
    await answers('events --name ready', '#');
    await answers('get nokey', 'there is no such key');
    await answers("put e ''", 'ok ');
    await answers('get e', '"" (empty)');
    await answers('cas e 1 2', 'exit 8: ');
    await answers('events --follow', 'This command does not end by itself');
    await answers('put x -', 'There is no standard input here');
    await answers('expect-exit 0 events --follow', 'exit 1: exit 3, expected 0');
    terminal.type('q');
    await expectEnd(watching, 0, /The cluster c1 goes on/);
  });

  test('another size while it runs: all of it is drawn for that size, and nothing is left of the other', async () => {
    const own = await reused();
    const watching = watch(own);
    const { terminal } = watching;
    await terminal.shows('[1 map]');
    for (const [columns, rows] of [
      [120, 40],
      [50, 10],
      [200, 60],
      [61, 15],
      [80, 24],
    ] as const) {
      terminal.resize(columns, rows);
      const count = (text: string): number => terminal.lines().filter((line) => line.includes(text)).length;
      const wanted = { verdict: 1, tabs: columns < 60 ? 0 : 1, keys: 1, isFoot: true };
      const now = (): typeof wanted => ({
        verdict: count('leads epoch'),
        tabs: count('[1 map]'),
        keys: count('q leave'),
        isFoot: /q leave ?$/.test(terminal.lines().at(-1) ?? ''),
      });
      await until(`one frame of ${columns}x${rows}`, () => isDeepStrictEqual(now(), wanted), {
        show: () => [now(), terminal.lines().join('\n')],
      });
    }
    terminal.type('q');
    await expectEnd(watching, 0, /The cluster c1 goes on/);
  });

  test(
    'Ctrl-Z gives the terminal back and stops, fg comes back in the new size',
    { tags: 'commit' },
    async () => {
      const own = await reused('--nodes', '1');
      const terminal = openTerminal(
        [
          'set -m',
          `'${process.execPath}' '${bin}' watch`,
          'echo stopped $?; read line; fg; echo over $?',
        ].join('\n'),
        { env: own.env },
      );
      await terminal.shows('[1 map]');
      terminal.type('\u001A');
      await terminal.shows('stopped 148');
      expect([terminal.isAlternate(), terminal.isCursorShown()]).toEqual([false, true]);
      terminal.resize(100, 30);
      terminal.type('go on\r');
      await until(
        'the screen again',
        () => terminal.isAlternate() && terminal.lines()[29]?.includes('q leave') === true,
      );
      terminal.type('3');
      await terminal.shows('[3 links]');
      terminal.type('q');
      await terminal.shows('over 0');
      expect(terminal.isAlternate()).toBe(false);
    },
  );
});

describe('watch ends with the terminal as it was, and says why', { tags: 'commit' }, () => {
  test('its supervisor is silent: that is told, and taken back when it answers again', async () => {
    const own = await reused('--nodes', '1');
    const watching = watch(own);
    const { terminal } = watching;
    await terminal.shows('[1 map]');
    const { clusters } = await own.json<{ clusters: readonly { pid: number }[] }>('ls');
    const { pid } = clusters[0]!;
    process.kill(pid, 'SIGSTOP');
    try {
      await terminal.shows('NO ANSWER from the supervisor');
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await terminal.shows('n1 leads epoch');
    terminal.type('q');
    await expectEnd(watching, 0, /The cluster c1 goes on/);
  });

  test('a fault of ours, wherever it is thrown', async () => {
    const own = await reused('--nodes', '1');
    const fixture = new URL('fixtures/throws-on-usr2.js', import.meta.url);
    const watching = watch(own, '', { node: `--import "${fixture.href}"` });
    await watching.terminal.shows('[1 map]');
    process.kill(watching.pid(), 'SIGUSR2');
    await expectEnd(watching, 70, /thrown on SIGUSR2/);
  });

  test.for([
    ['Ctrl-C', 130, /Interrupted/, ({ terminal }: Watching): void => terminal.type('\u0003')],
    ['SIGTERM', 143, /Terminated/, ({ pid }: Watching): void => void process.kill(pid(), 'SIGTERM')],
    [
      'Q, and yes',
      0,
      /watch ended, because the cluster c1 has ended/,
      ({ terminal }: Watching): void => terminal.type('Qy'),
    ],
  ] as const)('%s', async ([, exit, why, end]) => {
    const own = await reused('--nodes', '1');
    const watching = watch(own);
    await watching.terminal.shows('[1 map]');
    end(watching);
    await expectEnd(watching, exit, why);
  });

  test('the cluster is taken down elsewhere', async () => {
    const own = await reused('--nodes', '1');
    const watching = watch(own);
    await watching.terminal.shows('[1 map]');
    await own.ok('down');
    await expectEnd(watching, 0, /watch ended, because the cluster c1 has ended/);
  });

  test('its supervisor dies', async () => {
    const own = await reused('--nodes', '1');
    const watching = watch(own);
    await watching.terminal.shows('[1 map]');
    const { clusters } = await own.json<{ clusters: readonly { pid: number }[] }>('ls');
    process.kill(clusters[0]!.pid, 'SIGKILL');
    await expectEnd(watching, 4, /The supervisor of c1 does not run any more/);
  });
});
