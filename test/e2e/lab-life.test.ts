import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';
import { isAlive } from '../../src/cluster/os/process-identity.ts';
import { enterTempDir, until } from '../support/until.ts';
import { bitten, folderOf, kept, labOf, runJson } from './labs.ts';
import { identitiesIn } from './remains.ts';
import { bin, shell, type Shell } from './replab.ts';

describe('lab run, ended from outside', () => {
  /** A lab that is under way for ever, from its second line on. */
  const waiting = labOf({ weak: 'wait no-leader --timeout 10m' });

  async function startWaiting(own: Shell) {
    const started = own.start(['lab', 'run', 'one', '--dir', folderOf({ one: waiting }), '--ci']);
    await until('its cluster', () => /isolate n2/.test(started.seen.stdout), { show: () => started.seen });
    const [place] = kept(own);
    const clusters = join(own.env['XDG_STATE_HOME']!, 'replab', '.labs', place!, 'replab');
    const [name] = readdirSync(clusters);
    const read = readRecord(join(clusters, name!));
    if (read.type !== 'record') throw new Error(`no record in ${clusters}`);
    return { ...started, identities: identitiesIn(read.record) };
  }

  test.for([
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 143],
  ] as const)('%s: %i, and nothing is left', async ([signal, code]) => {
    const own = shell();
    const { child, ended, identities } = await startWaiting(own);
    child.kill(signal);
    expect((await ended).exit).toBe(code);
    expect(identities.filter(isAlive)).toEqual([]);
    expect(kept(own)).toEqual([]);
  });

  test('SIGINT in a pause of --pace: 130 at once, no green report, and nothing is left', async () => {
    const own = shell();
    const dir = folderOf({ one: waiting });
    const junit = join(dir, 'out.xml');
    const { child, ended, seen } = own.start(['lab', 'run', dir, '--pace', '1h', '--junit', junit]);
    await until('its cluster', () => /up --nodes 2/.test(seen.stdout), { show: () => seen });
    child.kill('SIGINT');
    const { exit, stdout } = await ended;
    expect(exit).toBe(130);
    expect(stdout).not.toContain('put x 1');
    expect(readFileSync(junit, 'utf8')).toContain('did not finish');
    expect(kept(own)).toEqual([]);
  });

  test('SIGKILL: the cluster ends by itself; doctor finds the place, and the next run removes it', async () => {
    const own = shell();
    const { child, ended, identities } = await startWaiting(own);
    expect(await own.ok('ls')).toMatch(/^lab-one-\S+ +up /m);
    child.kill('SIGKILL');
    await ended;
    await until('the end of the cluster', () => identities.filter(isAlive).length === 0, {
      show: () => identities,
    });
    const [place] = kept(own);
    const { stdout } = await own.say(['doctor']);
    expect(stdout).toContain(`${place} was left by a run of a lab that was killed`);
    const dir = folderOf({ two: labOf({ weak: bitten }) });
    await own.ok('lab', 'run', 'two', '--dir', dir);
    expect(kept(own)).toEqual([]);
  });

  test('`doctor --fix` removes what a killed run left', async () => {
    const own = shell();
    const { child, ended, identities } = await startWaiting(own);
    child.kill('SIGKILL');
    await ended;
    // Its cluster was bound to it, and ends by itself; its place is what is left.
    await until('the cluster has ended', () => !identities.some(isAlive));
    expect(kept(own)).toHaveLength(1);
    await own.say(['doctor', '--fix']);
    expect(kept(own)).toEqual([]);
  });
});

test('lab run goes on to its verdict when nothing reads its output', () => {
  const { env } = shell();
  const dir = folderOf({ one: labOf({ weak: "expect '1 = 2'" }) });
  const script = `'${process.execPath}' '${bin}' lab run one --dir '${dir}' --junit '${dir}/report' | head -c 1; echo "\${PIPESTATUS[0]}"`;
  const { stdout } = spawnSync('bash', ['-c', script], { env, encoding: 'utf8' });
  expect(stdout).toMatch(/\n?1\n$/);
  expect(readFileSync(join(dir, 'report'), 'utf8')).toContain('<failure');
});

describe('lab step, lab new', () => {
  test("a command at each line; a failure that a command of one's own caused is undone, and it passes", async () => {
    const own = shell();
    const weak = `${bitten}\nget x --save now\n# point: n1 has it.\nexpect 'now.value = "2"'`;
    const dir = folderOf({ one: labOf({ weak }) });
    const [enter, wrong, mended] = ['', 'put x 3', ['put x 2', 'get x --save now']];
    const lines = [
      ...['up', enter, enter, enter, 'b', enter, enter, enter, wrong, enter],
      ...[enter, ...mended, enter, enter, enter, enter],
    ];
    const { exit, stdout } = await own.run(['lab', 'step', 'one', '--dir', dir], {
      input: `${lines.join('\n')}\n`,
    });
    expect({ exit, stdout }).toMatchObject({
      exit: 0,
      stdout: expect.stringMatching(
        /Press Enter to start it[^]*Your prediction\?[^]*now.value = "3"\n[^]*Enter alone cannot change it[^]*now.value = "2"\n[^]*Your prediction was b.[^]*\nEXPLAIN\n\n1@n1\/3\n/,
      ),
    });
    expect(stdout).toMatch(/Then Enter checks again[^]*\nThe point: n1 has it\.\n/);
    expect(stdout.match(/The point:|You left/g)).toHaveLength(1);
    // After a command that the user typed, the screen names the next command again.
    const offered = [...stdout.matchAll(/^> (.+)$/gm)].map(([, text]) => text);
    expect(offered.filter((text) => text === 'get x --save now')).toHaveLength(2);
    expect(kept(own)).toEqual([]);
  });

  test('a command that cannot pass any more is skipped; lines that a lab cannot run are refused', async () => {
    const dir = folderOf({ one: labOf({ weak: "expect '1 = 2'" }) });
    const own = ['lab step one', 'watch', 'put "x', 'put a | b'];
    const lines = ['', '', '', 'a', '', ...own, '', 's', '', '', ''];
    const { exit, stdout } = await shell().run(['lab', 'step', 'one', '--dir', dir], {
      input: `${lines.join('\n')}\n`,
    });
    expect({ exit, stdout }).toMatchObject({
      exit: 1,
      stdout: expect.stringMatching(
        /cannot run `lab`[^]*cannot run `watch`[^]*quote is not closed[^]*\| means nothing here[^]*s skips the command[^]*> heal\n[^]*cannot tell which answer[^]*1@n1\/3\n/,
      ),
    });
  });

  test('new: a lab that passes, fails without its fix, and is not written over', async () => {
    const own = shell();
    enterTempDir();
    expect((await own.say(['lab', 'new', 'mine'])).exit).toBe(0);
    expect((await own.say(['lab', 'list'])).stdout).toMatch(/^In this folder.*\n +mine /m);
    expect((await own.say(['lab', 'run', 'mine'])).exit).toBe(0);
    expect((await own.say(['lab', 'run', 'mine', '--without-fix'])).exit).toBe(1);
    expect(await own.say(['lab', 'new', 'mine'])).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('already exists'),
    });
    expect((await own.say(['lab', 'new', 'Not a name'])).exit).toBe(3);
  });

  test('each command as a process: the same', async () => {
    const own = shell();
    const weak = `${bitten}\nput y 1\nexpect 'last.at.index = w.at.index + 2'\nevents --name isolate --save e\nexpect 'e.items[0].fields.id = "f1"'`;
    const dir = folderOf({ one: labOf({ weak }) });
    const { exit, labs } = await runJson(own, 'one', '--dir', dir, '--as-processes');
    expect({ exit, explained: labs[0]!.explained }).toEqual({ exit: 0, explained: ['1@n1/3'] });
    expect(kept(own)).toEqual([]);
  });
});
