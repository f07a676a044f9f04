// @module-tag full
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../src/app/main/library/index.ts';
import { identify } from '../../src/cluster/os/process-identity.ts';
import { enterTempDir } from '../support/until.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const own = shell();
const readLines = (file: string) => readFileSync(file, 'utf8').trim().split('\n');
const serve = (command: string, server: string, ...flags: string[]) => [
  command,
  '--nodes',
  '1',
  '--serve',
  server,
  ...(command === 'sweep' ? ['--check', 'no-timeouts'] : []),
  ...flags,
  '--',
  'sh',
  '-c',
  sendRequest,
];

describe.skipIf(!hasClients())('--serve', () => {
  test(
    'run waits for the port, shows the output after a failure, and ends the whole tree',
    { tags: 'commit' },
    async () => {
      enterTempDir();
      const ran = await own.run(
        serve('run', `(env -i sleep 600 & echo $! >pid); ${serveLine('echo no stock; false')}`),
      );
      expect(ran.exit).toBe(22);
      expect(ran.stderr).toContain('The server printed:\n| no stock');
      expect(identify(Number(readLines('pid')[0]))).toBeNull();
    },
  );

  test.for([
    [['echo no such module; exit 3'], /^\| no such module[^]*ended with exit 3 before it was ready/m],
    [['sleep 600', '--timeout', '200ms'], /not ready after 200ms: nothing listens at port \d+/],
    [['sleep 600', '--timeout', '200ms', '--ready', 'sleep 600'], /--ready did not end/],
  ] as const)('a server that does not start is an error: %j', async ([[server, ...flags], sentence]) => {
    const ran = await own.run(serve('run', server, ...flags));
    expect(ran.exit).toBe(8);
    expect(ran.stderr).toMatch(sentence);
  });

  test.for<[string, string[], number]>([
    ['run', [], 8],
    ['drill', ['--only', 'crash'], 8],
    ['sweep', ['--keep-server'], 8],
    ['sweep', [], 2],
  ])(
    '%s %j says that a server made no connection, although --setup made one',
    async ([command, flags, exit]) => {
      const words = [command, '--serve', 'exit 3', '--setup', `${redisCli} set a 1`, ...flags, '--', 'false'];
      const ran = await own.run(words);
      expect(ran.exit).toBe(exit);
      expect(`${ran.stdout}${ran.stderr}`.replaceAll(/\s+/g, ' ')).toMatch(
        /The server made no connection to the cluster\. .*exit 3 before it was ready.*with `env`/,
      );
    },
  );

  test.for(['run', 'sweep'])('%s says so too of a server that ends at its first request', async (command) => {
    const { stdout, stderr } = await own.run(serve(command, serveLine('kill -9 $PPID')));
    expect(`${stdout}${stderr}`.replaceAll(/\s+/g, ' ')).toMatch(
      /The server made no connection to the cluster\. .*`env`/,
    );
  });

  test.for([
    ['true', [], 1],
    ['exit 42', [], 42],
    ['true', ['--check', 'no-server-crash'], 0],
  ] as const)('after a crash of the server and `%s`, run %j exits with %i', async ([last, flags, exit]) => {
    const words = serve('run', serveLine(`${redisCli} ping; kill -9 $PPID`), '--json', ...flags);
    const ran = await own.run(words.toSpliced(-1, 1, `${sendRequest}; ${last}`));
    expect([ran.exit, JSON.parse(ran.stdout)]).toMatchObject([
      exit,
      {
        exit,
        server: { crash: expect.stringContaining('the server') },
        problems: exit === 1 ? [expect.stringMatching(/^Failed: the server .*no-server-crash/)] : [],
      },
    ]);
  });

  test('a server that has connected gets no advice on its address', async () => {
    const { stderr } = await own.run(serve('run', `${redisCli} ping; exit 3`));
    expect(stderr).toContain('replab: The command of --serve ended with exit 3');
    expect(stderr.split('replab: ').at(-1)).not.toContain('env');
  });

  test.for([[], ['--keep-server']])('a sweep finds the blind retry of a server (%#)', async (flags) => {
    enterTempDir();
    const handler = `mkdir state && [ "$(${redisCli} get seed)" = 1 ] && { ${redisCli} incr n || ${redisCli} incr n; }`;
    const server = `echo start >>starts; ${redisCli} set seed 1; ${serveLine(handler)}`;
    const { document } = await own.say(
      serve('sweep', server, ...flags, '--match', 'incr', '--before-each', 'rm -rf state'),
    );
    const { count } = document!['programRuns'] as { count: number };
    expect(document).toMatchObject({
      exit: 1,
      doubts: [],
      runs: [{ verdict: 'twice' }, { verdict: 'passed' }],
    });
    // One more start measures the startup.
    expect(readLines('starts')).toHaveLength(flags.length === 0 ? count + 1 : 1);
  });

  test('a sweep starts a kept server again after a crash, and takes back the writes of that start', async () => {
    const handler = `[ "$(${redisCli} get starts)" = 1 ] && ${redisCli} set a 1 || kill -9 $PPID`;
    const { document } = await own.say(
      serve('sweep', `${redisCli} incr starts; ${serveLine(handler)}`, '--keep-server'),
    );
    expect(document).toMatchObject({ runs: [{ verdict: 'failed' }, { verdict: 'failed' }] });
    expect(String(document!['warnings'])).toContain('In some runs, the server');
  });

  test('a kept server that crashes once between two runs starts again', async () => {
    enterTempDir();
    const server = serveLine(
      `if rm crash; then kill -9 $PPID; else ${redisCli} set a 1 || ${redisCli} set a 1; fi`,
    );
    const crashOnce = `echo >>resets; [ $(wc -l <resets) != 3 ] || { touch crash; ${sendRequest}; true; }`;
    const { document } = await own.say(serve('sweep', server, '--keep-server', '--before-each', crashOnce));
    expect(document).toMatchObject({
      exit: 0,
      runs: [{ verdict: 'passed' }, { verdict: 'passed' }],
      warnings: [expect.stringContaining('the server')],
    });
  });

  test('a server that ends at the error has crashed, although the test passes after a lost reply', async () => {
    const words = serve('sweep', serveLine(`${redisCli} set a 1 || kill -9 $PPID`));
    const { document, stdout } = await own.say(
      words.toSpliced(-1, 1, `${sendRequest}; [ "$(${redisCli} get a)" = 1 ]`),
    );
    expect(document).toMatchObject({ runs: [{ verdict: 'passed' }, { verdict: 'failed' }] });
    expect(stdout).toContain('the server crashed in 1');
  });

  test.for([
    ['false', /--before-each ended with exit 1/],
    [sendRequest, /leave out --keep-server/],
  ] as const)(
    'a sweep stops if --before-each fails, or if the kept server is then down (%#)',
    async ([line, sentence]) => {
      const ran = await own.run(
        serve('sweep', serveLine('kill -9 $PPID'), '--keep-server', '--before-each', line),
      );
      expect(ran.stderr).toMatch(sentence);
      expect(ran.exit).toBe(8);
    },
  );

  test('a clean run that fails names the crash of its server', async () => {
    const { stdout } = await own.say(serve('sweep', serveLine(`${redisCli} ping; kill -9 $PPID`)));
    expect(stdout).toMatch(/in a clean run, and the server/);
  });

  test('the library sweeps, and `none` turns the server of a file off', async () => {
    enterTempDir();
    writeFileSync('replab.yaml', 'serve: exit 3\nnodes: 1\nonly: lose-reply\n');
    const program = ['sh', '-c', `${redisCli} incr n || ${redisCli} incr n`];
    expect(await Cluster.sweep(program, { file: 'replab.yaml', serve: 'none' })).toMatchObject({
      exit: 1,
      document: { runs: [{ verdict: 'twice' }] },
    });
  });

  test('a failed run is a doubt if the kept server has not reconnected since the reset', async () => {
    const server = `${redisCli} -r -1 -i 600 ping & ${serveLine(`${redisCli} set a 1`)}`;
    const { stdout } = await own.say(serve('sweep', server, '--keep-server', '--only', 'lose-request'));
    expect(stdout).toContain('may have spent its retry');
  });
});
