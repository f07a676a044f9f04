import { mkdirSync, readFileSync, writeFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { identify } from '../../src/cluster/os/process-identity.ts';
import { openTerminal } from '../support/terminal.ts';
import { tempDir, until } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell, type Shell, type Started } from './replab.ts';

const small = ['run', '--nodes', '1'];
const script = (text: string) => ['--', 'sh', '-c', text];
const clustersOf = async ({ json }: Shell) =>
  (await json<{ clusters: { name: string; state: string }[] }>('ls')).clusters;
const firstLineOf = async ({ seen }: Started) => {
  await until('a line of the program', () => seen.stdout.includes('\n'), { show: () => seen });
  return seen.stdout.trim();
};

test('the program has the streams, the arguments and the exit code, and can call replab', async () => {
  const own = shell();
  const text =
    'cat; replab put x "$1" >/dev/null; replab get x; [ "$READ" = "$REPLICA_URL" ] && [ "$READ" = "redis://default:$REDIS_PASSWORD@$REPLICA_HOST:$REPLICA_PORT" ] && [ "$READ" = "$(replab url --replicas)" ] && exit 42';
  const ran = await own.run([...small, '--env', 'READ=replicas', ...script(text), 'sh', '2 S “a”'], {
    input: 'in\n',
    env: { PATH: '/usr/bin:/bin', REPLAB_CLUSTER: 'other' },
  });
  expect(ran).toMatchObject({ exit: 42, stdout: 'in\n2 S “a”\n' });
  expect(ran.stderr).toContain('replab: sh ended with exit 42');
  expect(await clustersOf(own)).toEqual([]);
});

test('the program keeps the `node` of its project, and its calls of replab use another', async () => {
  const project = tempDir();
  writeFileSync(join(project, 'node'), '#!/bin/sh\necho v20.1.0\n', { mode: 0o755 });
  const lines = script('node --version; replab get x');
  const ran = await shell().run([...small, '--setup', 'replab put x 1', ...lines], {
    env: { PATH: `${project}:/usr/bin:/bin` },
  });
  expect(ran).toMatchObject({ exit: 0, stdout: 'v20.1.0\n1\n' });
});

test("the cluster's REPLICA_PORT replaces the user's own, unless it has `keep`", async () => {
  const own = shell();
  const printPort = async (...flags: string[]) =>
    (await own.run([...small, ...flags, ...script('echo "$REPLICA_PORT"')], { env: { REPLICA_PORT: '7' } }))
      .stdout;
  const [replaced, kept] = await Promise.all([printPort(), printPort('--env', 'REPLICA_PORT=keep')]);
  expect(Number(replaced)).toBeGreaterThan(1023);
  expect(kept).toBe('7\n');
});

test('runs go side by side, and a signal ends the program, its children and the cluster', async () => {
  const own = shell();
  const asked = own.start([
    ...small,
    ...script('trap "replab put x 1 && exit 3" TERM; (trap "" TERM; exec sleep 100) & echo $!; wait'),
  ]);
  const killed = own.start([...small, ...script('echo $$; exec sleep 100')]);
  const pids = [await firstLineOf(asked), await firstLineOf(killed)].map(Number);
  expect(await clustersOf(own)).toHaveLength(2);
  asked.child.kill('SIGTERM');
  killed.child.kill('SIGKILL');
  expect(await asked.ended).toMatchObject({ exit: 3 });
  await until('no cluster', async () => (await clustersOf(own)).length === 0);
  expect(pids.map((pid) => identify(pid))).toEqual([null, null]);
});

test('the program reads the terminal, and gets Ctrl-C once', async () => {
  const file = join(tempDir(), 'count.cjs');
  // replab starts its witness of signals just after the program. The forwarded SIGTERM shows that it has.
  // A second SIGINT would arrive before the forwarded SIGUSR2.
  writeFileSync(
    file,
    `let n = 0;
    process.on('SIGINT', () => { n += 1; console.log('interrupted'); });
    process.stdin.on('data', () => process.kill(process.ppid, 'SIGUSR2'));
    process.on('SIGUSR2', () => process.exit(20 + n));
    process.on('SIGTERM', () => console.log('terminal', process.stdin.isTTY, process.stdout.isTTY));
    process.kill(process.ppid, 'SIGTERM');`,
  );
  const terminal = openTerminal(`set -m\nreplab run --nodes 1 -- node ${file}\necho "code $?"`, {
    env: shell().env,
  });
  await terminal.shows('terminal true true');
  terminal.type('\u0003');
  await terminal.shows('interrupted');
  terminal.type('\r');
  await terminal.shows(/^code \d+/);
  expect(terminal.lines()).toContain('code 21');
});

test('--timeout is a failure, after which --leave-up keeps the cluster and --report writes the page', async () => {
  const own = shell();
  const [report, slide] = [join(tempDir(), 'run.html'), join(tempDir(), 'run.svg')];
  expect(await own.json('run', '--nodes=1', '--leave-up', '--', 'sh', '-c', 'replab url >&2')).toMatchObject({
    exit: 0,
    leftUp: false,
  });
  const { exit, stdout } = await own.run([
    ...small,
    '--json',
    '--leave-up',
    '--timeout=50ms',
    '--report',
    slide,
    '--report',
    report,
    '--',
    'sleep',
    '100',
  ]);
  const document = JSON.parse(stdout) as { cluster: string };
  expect({ ...document, exit }).toMatchObject({
    schema: 'replab.run/1',
    exit: 5,
    timedOut: true,
    leftUp: true,
    report,
  });
  expect(await clustersOf(own)).toMatchObject([{ name: document.cluster, state: 'up' }]);
  expect(await own.ok('env', '--env', 'A=valkey://')).toContain(
    `export A=${(await own.ok('url')).replace('redis', 'valkey')}`,
  );
  expect(readFileSync(slide, 'utf8')).toMatch(/^<\?xml/);
  expect(readFileSync(report, 'utf8')).toMatch(
    /sleep on 1 built-in node[^]*reached --timeout[^]*never connected[^]*replab run --nodes 1/,
  );
});

test.for([
  [['--', 'no-such-program'], 7, 'No folder of the PATH has it'],
  [['--nodes=1', '--env=A=n9', '--', 'true'], 3, '--env A has no URL'],
  [['--nodes=1', '--timeout=1s', '--setup=sleep 100', '--', 'true'], 5, 'The set-up'],
  [['--nodes=1', '-q', '--timeout=1ms', '--', 'sleep', '100'], 5, 'reached --timeout'],
  [['split-brain'], 3, 'replab lab run split-brain'],
  [['--report', 'notes.md', '--', 'true'], 3, 'ends in .html'],
  [['--env', 'READ_URL=replcas', '--', 'true'], 3, 'READ_URL==replcas'],
] as const)('run %j fails, and says why', async ([words, exit, text]) => {
  const said = await shell().say(['run', ...words]);
  expect(said.stderr).toContain(text);
  expect(said.exit).toBe(exit);
});

for (const [engine, line, printed] of [
  [
    'postgres',
    'replab put x 1 >&2 && psql -Atc "select current_database(), pg_table_is_visible(oid) from pg_class where relname = \'replab_kv\'"; psql "$REPLICA_URL" -Atc "select pg_is_in_recovery()"',
    'app|f\nt\n',
  ],
  [
    'mariadb',
    'mariadb -Ne "select database(), @@read_only + 0; show tables" && printf %s $MYSQL_GROUP_SUFFIX',
    'app\t0\n',
  ],
  [
    'redis',
    'for url in $REDIS_URL $REPLICA_URL; do redis-cli -u $url role | head -1; done; printf %s $VALKEYCLI_AUTH',
    'master\nslave\n',
  ],
] as const) {
  test.skipIf(!(await isEngineInstalled(engine)))(`the client of ${engine} finds the cluster`, async () => {
    const ran = await shell().run(['run', '--engine', engine, '--nodes=2', ...script(line)], {
      env: {
        PGSERVICE: 'production',
        PGCHANNELBINDING: 'require',
        PGGSSENCMODE: 'require',
        PGSSLROOTCERT: 'system',
        VALKEYCLI_AUTH: 'other',
        MYSQL_GROUP_SUFFIX: '_production',
      },
    });
    expect(ran).toMatchObject({ exit: 0, stdout: printed });
  });
}

describe('replab.yaml', () => {
  test('a command says that it uses the file, and a mistake that only the start finds names its line', async () => {
    const [own, cwd] = [shell(), tempDir()];
    writeFileSync(join(cwd, 'replab.yaml'), 'nodes: 1\nsync: 4\nsetup: replab put x 1\n');
    expect((await own.run(['up'], { cwd })).stderr).toContain('replab.yaml, line 2: --sync is "4"');
    writeFileSync(join(cwd, 'b.yaml'), 'nodes: 1\ninit: no.sql\n');
    expect((await own.run(['up', '--file=b.yaml'], { cwd })).stderr).toContain(
      'b.yaml, line 2: no.sql cannot',
    );
    const ran = await own.run(['run', '-c', 'a', '--sync=none', '--', 'replab', 'get', '-c', 'a', 'x'], {
      cwd,
      env: { REPLAB_CLUSTER: 'a' },
    });
    expect(ran).toMatchObject({ exit: 0, stdout: '1\n' });
    expect(ran.stderr).toContain('from replab.yaml: nodes, setup.');
  });

  test('errors about a mode or kept data name the line too', async () => {
    const [own, file] = [shell(), join(tempDir(), 'r.yaml')];
    writeFileSync(file, 'engine: etcd\nmode: leaderless\n');
    expect((await own.say(['up', '--file', file])).stderr).toContain('line 2: The engine etcd has no mode');
    await own.ok('up', '--nodes=1');
    await own.ok('down', '--keep');
    expect((await own.say(['up', '--file', file])).stderr).toMatch(
      /r\.yaml, line 2\)[^]*up -c c1 --file none/,
    );
  });

  test.for([
    ['replab up --nodes 1', [], null],
    ['replab up --nodes 1', ['--as-processes'], null],
    ['replab up --file ../replab.yaml', [], 'starts a program'],
    ['replab up --file ../replab.yaml', ['--as-processes'], 'starts a program'],
    ["replab up --SETUP 'touch started'", [], 'starts a program'],
    ['replab up --nodes 1\nreplab expect-exit 0 run -- touch started', [], 'starts a program'],
  ] as const)('a lab with %j %j starts no program', async ([lines, flags, refusal]) => {
    const cwd = tempDir();
    const blocks = [` weak\n${lines}\nexpect true`, ' fix\nheal', '\nexpect true']
      .map((one) => `\`\`\`replab${one}\n\`\`\`\n`)
      .join('\n');
    mkdirSync(join(cwd, 'labs'));
    writeFileSync(join(cwd, 'replab.yaml'), 'nodes: 1\nsetup: touch started\n');
    writeFileSync(
      join(cwd, 'labs/a.md'),
      `---\ntitle: A\nnotes: [1.10.1]\nddia: { first: 5, second: 6 }\nminutes: 1\n---\n# A\n\n## Set up\n\n${blocks}`,
    );
    const { exit, stdout, stderr } = await shell().run(['lab', 'run', 'labs/a.md', '--ci', ...flags], {
      cwd,
    });
    expect(stdout + stderr).toContain(refusal ?? 'passed');
    expect(exit === 0).toBe(refusal === null);
    expect(existsSync(join(cwd, 'started'))).toBe(false);
  });
});
