import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { identify, isAlive } from '../../src/cluster/os/process-identity.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { tempDir, until } from '../support/until.ts';
import { recordIn } from './remains.ts';
import { cluster, reusedCluster, shell, type Shell } from './replab.ts';

const program = `node '${join(import.meta.dirname, 'fixtures/tricky-node.ts')}'`;

async function valueAt({ say }: Shell, node: string, key: string, ...more: string[]): Promise<string> {
  return (await say(['get', key, '--read', node, ...more])).stdout.trim();
}

const awaitValue = (own: Shell, node: string, key: string, value: string) =>
  until(`${node} shows ${value}`, async () => (await valueAt(own, node, key)) === value);

describe('three nodes of a program', () => {
  const reused = reusedCluster();
  const start = () => reused('--program', program);

  test('are n0 to n2, and get the messages that the others send at their init', async () => {
    const own = await start();
    expect((await own.json<Snapshot>('status')).nodes.map(({ id }) => id)).toEqual(['n0', 'n1', 'n2']);
    await awaitValue(own, 'n0', 'greeters', 'n1,n2');
    await awaitValue(own, 'n2', 'greeters', 'n0,n1');
  });

  test('lose the messages of a cut, also after the heal', async () => {
    const own = await start();
    await own.ok('partition', 'n0');
    await own.ok('put', 'x', 'dropped', '--at', 'n0');
    await until('the cut has hit both copies', async () => /2 lost/.test(await own.ok('faults')));
    await own.ok('heal');
    await own.ok('put', 'y', 'later', '--at', 'n0');
    await awaitValue(own, 'n1', 'y', 'later');
    expect(await own.ok('logs', 'n1')).not.toContain('dropped');
  });

  test('keep their folder through a kill, but not their children', async () => {
    const own = await start();
    await own.ok('put', 'x', '007', '--at', 'n0');
    const child = identify(Number(await valueAt(own, 'n0', 'child')))!;
    await own.ok('kill', 'n0');
    expect(isAlive(child)).toBe(false);
    await own.ok('start', 'n0');
    expect(await valueAt(own, 'n0', 'x')).toBe('007');
    await own.ok('kill', 'n0', '--wipe');
    await own.ok('start', 'n0');
    expect(await valueAt(own, 'n0', 'x')).toBe('');
  });

  test('may forward a request under the name of its client, over their own links', async () => {
    const own = await start();
    expect(await valueAt(own, 'n0', 'forwarded')).toBe('n1');
    await own.ok('put', 'service', '5', '--at', 'n2');
    expect(await valueAt(own, 'n1', 'service')).toBe('5');
    await own.ok('cut', 'n0:n1');
    expect((await own.say(['get', 'forwarded', '--read', 'n0', '--timeout', '500ms'])).exit).toBe(5);
    await own.ok('reset');
    expect(await valueAt(own, 'n1', 'service')).toBe('');
  });

  test('see a user as one client, with the token of the last reply', async () => {
    const own = await start();
    const [name, token] = (await valueAt(own, 'n0', 'client', '--as', 'alice')).split(' ');
    expect(token).toBe('undefined');
    expect(await valueAt(own, 'n2', 'client', '--as', 'alice')).toBe(`${name} from n0`);
    expect(await valueAt(own, 'n2', 'client', '--as', 'bob')).toMatch(/ undefined$/);
  });

  test('get no message from a look', async () => {
    const own = await start();
    await awaitValue(own, 'n1', 'greeters', 'n0,n2');
    const before = await own.ok('logs', 'n1');
    for (const line of ['status', 'watch --once', 'diff']) await own.say(line.split(' '));
    expect(await own.ok('logs', 'n1')).toBe(before);
  });
});

describe('a mistake', () => {
  const reused = reusedCluster();

  test.for([
    [
      'debug',
      'stopped',
      /n0 .*it printed `got a write` on standard output, .*debug text belongs on standard error/,
    ],
    ['stranger', 'stopped', /n0 .*the unknown destination `n9` .*"dest":"n9"/],
    ['crash', 'stopped', /n0 .*exit code 1 after it printed `RangeError: the log is too short`/],
    ['flood', 'stopped', /n0 .*more than 20,000 lines or 32 MiB a second on standard output/],
    ['endless', 'stopped', /n0 .*more than 4 MiB on standard output without a line break: `x{160}…`/],
    ['deep', 'stopped', /n0 .*a message with more than 5,000 levels of nesting/],
    ['unnamed', 'running', /n0 .*answered `write` without "in_reply_to".*"type":"write_ok"/],
    ['misnumbered', 'running', /n0 .*with a wrong "in_reply_to".*777/],
    ['hoards', 'stopped', /n0 .*the services held their limit of 64 MiB/],
    ['mistyped', 'running', /n0 .*answered `write` with another type than `write_ok`/],
  ] as const)('%s gets one sentence, and the supervisor goes on', async ([key, state, sentence]) => {
    const own = await reused('--program', program, '--nodes', '1');
    const said = await own.say(['put', key, '1']);
    expect([said.exit, said.stderr.split('\n')[0]]).toEqual([9, expect.stringMatching(sentence)]);
    const { nodes, health } = await own.json<Snapshot>('status');
    expect(nodes[0]!.state === 'running').toBe(state === 'running');
    expect(JSON.stringify(health)).toMatch(/has ended: it|made a mistake: it/);
  });

  test('is not an error of the protocol, whose code says whether it is definite', async () => {
    const own = await reused('--program', program, '--nodes', '1');
    const refused = await own.say(['put', 'refuse', '1']);
    expect([refused.exit, (await own.say(['put', 'unsure', '1'])).exit]).toEqual([8, 9]);
    expect(refused.stderr).toContain('error 11 (temporarily unavailable): `no \\u001b[2Jleader`');
  });

  const answerInit = String.raw`sed 's/.*"src":"\(c[0-9]*\)".*/{"src":"n0","dest":"\1","body":{"type":"init_ok","in_reply_to":1}}/'`;

  test.concurrent.for([
    ['no-such-program', /n0 did not start: it ended with exit code 127 .*not found/],
    ['echo one >&2; echo two >/dev/stderr; exit 3', /exit code 3[^]*these lines\.\n +one\n +two\n/],
    ['true', /exit code 0, but a node must read its input/],
    [answerInit, /only when its input ended; it must flush standard output/],
    ['printf "{}"; sleep 600', /within 10 s, and printed no line break after `\{\}`/],
  ] as const)('at the start is the error of up: %s', async ([command, sentence], { expect: check }) => {
    const name = `c${command.length}x`;
    const said = await starts.run(['up', '-c', name, '--nodes', '1', '--program', command]);
    check([said.exit, said.stderr]).toEqual([8, expect.stringMatching(sentence)]);
    check(await starts.run(['ls'])).toMatchObject({ exit: 0, stdout: expect.not.stringContaining(name) });
  });
  const starts = shell();
});

test('up gets the error of a program that has ended before up has connected', async () => {
  const env = { NODE_OPTIONS: `--import "${join(import.meta.dirname, 'fixtures/late-connect.ts')}"` };
  const { exit, stderr } = await shell().run(['up', '--nodes', '1', '--program', 'true'], { env });
  expect([exit, stderr]).toEqual([8, expect.stringContaining('a node must read its input')]);
});

test.for(['--config=a=1', '--preset=consensus'])('%s does not fit a program', async (option) => {
  const { exit, stderr } = await shell().say(['up', '--program', program, option]);
  expect([exit, stderr]).toEqual([3, expect.stringContaining(`${option.split('=')[0]} does not fit`)]);
});

test('kept data run their program again, and no child outlives a killed supervisor', async () => {
  const own = await cluster('--program', program, '--nodes', '1');
  await own.ok('put', 'x', '1');
  await own.ok('down', '--keep');
  await own.ok('up', '-q');
  expect(await valueAt(own, 'n0', 'x')).toBe('1');
  const child = identify(Number(await valueAt(own, 'n0', 'child')))!;
  process.kill(recordIn(own.env, 'c1').supervisor.pid, 'SIGKILL');
  await until('the child has ended', () => !isAlive(child));
});

test('n0 is no name of a built-in node, so a fault on it is a usage error', async () => {
  const own = await cluster('--nodes', '2');
  const { exit, document } = await own.say(['partition', 'n0', '--json']);
  expect([exit, document]).toMatchObject([3, { error: { code: 'bad-fault' } }]);
});

test.for(['up -c own --program', 'challenge echo --'])('a lab cannot use %s', async (line) => {
  const dir = tempDir();
  const [lab, trace] = [join(dir, 'lab.md'), join(dir, 'trace')];
  const block = (mark: string, ...steps: string[]) =>
    `\`\`\`replab ${mark}\nreplab ${steps.join('\nreplab ')}\n\`\`\`\n`;
  const blocks = [
    block('', 'up --nodes 1', `${line} 'touch ${trace}'`),
    block('weak', "expect 'true'"),
    block('fix', 'heal'),
    block('', "expect 'true'"),
  ];
  writeFileSync(lab, `---\ntitle: A lab\nminutes: 1\n---\n${blocks.join('')}`);
  const said = await shell().say(['lab', 'run', lab, '--ci']);
  expect(said.stdout + said.stderr).toContain('because it starts a program');
  expect(existsSync(trace)).toBe(false);
});
