// @module-tag full
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { identify, waitGone } from '../../../src/cluster/os/process-identity.ts';
import { redisEngine } from '../../../src/engines/redis/redis.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { installed } from '../../support/installed.ts';
import { longLimitMs } from '../../support/limits.ts';
import { has, isRoot } from '../../support/missing.ts';
import { tempDir, until } from '../../support/until.ts';
import { shell, type Ran } from '../replab.ts';
import { isEngineInstalled, listPostgresVersions } from './installed.ts';

function writeScript(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
}

/** A conda channel in a folder. Its `etcd` only prints a version, and its installation hangs if HOLD names a file. */
function writeChannel(channel: string, versions: readonly string[]): void {
  mkdirSync(join(channel, 'noarch'), { recursive: true });
  const packages = versions.map((version) => {
    const dir = tempDir();
    const index = { name: 'etcd', version, build: '0', build_number: 0, depends: [], subdir: 'noarch' };
    writeScript(join(dir, 'bin/etcd'), `echo etcd Version: ${version}`);
    writeScript(
      join(dir, 'bin/.etcd-post-link.sh'),
      '[ -z "$HOLD" ] || { echo $$ >"$HOLD"; exec sleep 600; }',
    );
    mkdirSync(join(dir, 'info'));
    writeFileSync(join(dir, 'info/index.json'), JSON.stringify(index));
    writeFileSync(join(dir, 'info/files'), 'bin/etcd\nbin/.etcd-post-link.sh\n');
    const name = `etcd-${version}-0.tar.bz2`;
    const archive = execFileSync('tar', ['cjf', '-', 'info', 'bin'], { cwd: dir });
    writeFileSync(join(channel, 'noarch', name), archive);
    const sha256 = createHash('sha256').update(archive).digest('hex');
    return [name, { ...index, size: archive.length, sha256 }] as const;
  });
  writeFileSync(
    join(channel, 'noarch/repodata.json'),
    JSON.stringify({ packages: Object.fromEntries(packages) }),
  );
}

/** A user with an empty cache, whose condarc names a mirror in a folder and prefers another channel. */
function openUserWithMirror() {
  const home = tempDir();
  writeChannel(join(home, 'conda-forge'), ['90.1.2', '90.10.0']);
  writeChannel(join(home, 'other'), ['99.0.0']);
  writeFileSync(
    join(home, '.condarc'),
    `channel_alias: file://${home}\nchannels: [other]\nalways_softlink: true\n`,
  );
  const env = { HOME: home, CONDARC: join(home, '.condarc'), XDG_CACHE_HOME: join(home, 'my cache') };
  const { run, start } = shell();
  const engines = (...args: string[]): Promise<Ran> => run(['engines', ...args], { env });
  return {
    env,
    start,
    run,
    engines,
    listBuilds: () => readdirSync(join(env.XDG_CACHE_HOME, 'replab/engines/builds')),
    async listDownloaded(): Promise<readonly string[]> {
      const listed = JSON.parse((await engines('etcd', '--json')).stdout) as {
        engines: [{ installations: { version: string; downloaded: boolean }[] }];
      };
      const [{ installations }] = listed.engines;
      return installations.filter(({ downloaded }) => downloaded).map(({ version }) => version);
    },
  };
}

describe.skipIf(!installed(['micromamba', 'bzip2'], 'see docs/databases.md'))('engines install', () => {
  test('installs at the same time take each version once, and only from conda-forge', async () => {
    const { engines, listBuilds, listDownloaded } = openUserWithMirror();
    const ran = await Promise.all(
      ['etcd', 'etcd@90', 'etcd@90.1'].map((word) => engines('install', word, '--json')),
    );
    expect(ran).toMatchObject([{ exit: 0 }, { exit: 0 }, { exit: 0 }]);
    const results = ran.map(({ stdout }) => JSON.parse(stdout) as { version: string; changed: boolean });
    expect(
      results
        .filter(({ changed }) => changed)
        .map(({ version }) => version)
        .toSorted(),
    ).toEqual(['90.1.2', '90.10.0']);
    expect(await engines('install', 'etcd@99')).toMatchObject({
      exit: 7,
      stderr: expect.stringContaining('conda-forge has no etcd 99'),
    });
    expect(await listDownloaded()).toEqual(['90.10.0', '90.1.2']);
    expect(listBuilds()).toHaveLength(2);

    expect((await engines('etcd@90')).stdout).toMatch(/^etcd 90.10.0 is installed/);
    expect((await engines('etcd@90.1')).stdout).toMatch(/^etcd 90.1.2 is installed/);
    expect((await engines('etcd@9')).stdout).toMatch(/^etcd 9 is not installed.*engines install etcd@9/);
    expect(await engines('remove', 'etcd@90')).toMatchObject({ exit: 3 });
    expect(await engines('remove', 'etcd@90.1')).toMatchObject({ exit: 0 });
    expect(await engines('remove', 'etcd@90.1')).toMatchObject({ exit: 4 });
    expect(await listDownloaded()).toEqual(['90.10.0']);
    expect(listBuilds()).toHaveLength(1);
  });

  test.for(['SIGINT', 'SIGKILL'] as const)(
    '%s leaves no process and no half of a server',
    { tags: 'commit' },
    async (signal) => {
      const { env, start, engines, listBuilds, listDownloaded } = openUserWithMirror();
      const HOLD = join(tempDir(), 'pid');
      const installing = start(['engines', 'install', 'etcd'], { env: { ...env, HOLD } });
      const readHeld = () => existsSync(HOLD) && identify(Number.parseInt(readFileSync(HOLD, 'utf8'), 10));
      await until('the script of the package', readHeld, { show: () => installing.seen });
      const held = readHeld() || null;
      installing.child.kill(signal);
      await installing.ended;
      expect(await waitGone([held!], longLimitMs)).toEqual([]);
      expect(await listDownloaded()).toEqual([]);
      if (signal === 'SIGINT') expect(listBuilds()).toEqual([]);
      expect(await engines('install', 'etcd')).toMatchObject({ exit: 0 });
      expect(listBuilds()).toHaveLength(1);
    },
  );
});

test('without an installer it exits 7, and a lab cannot install or remove', async () => {
  const { run } = shell();
  const env = { PATH: tempDir(), XDG_CACHE_HOME: tempDir() };
  expect(await run(['engines', 'install', 'etcd'], { env })).toMatchObject({
    exit: 7,
    stderr: expect.stringContaining('micromamba'),
  });
  for (const action of ['install', 'remove']) {
    const lab = join(tempDir(), 'mine.md');
    const blocks = [
      'replab\nup --nodes 1',
      `replab weak\nengines ${action} etcd\nexpect true`,
      'replab fix\nheal',
      'replab\nexpect true',
    ];
    const body = blocks.map((block) => `\`\`\`${block}\n\`\`\`\n`).join('\nText.\n\n');
    writeFileSync(lab, `---\ntitle: Mine\nminutes: 1\n---\n\n## Step\n\n${body}`);
    const { stdout, stderr } = await run(['lab', 'run', lab], { env });
    expect(stdout + stderr).toContain(`A lab or an answer cannot ${action} a server`);
  }
});

test.skipIf(!(await isEngineInstalled('redis')))(
  'a kept Redis cluster prefers its own major version, and else takes one that can read it',
  async () => {
    const [cache, project, stateHome] = [tempDir(), tempDir(), tempDir()];
    const real = (await redisEngine.find(process.env))!.server;
    const started = join(project, 'started');
    /** Puts the real server into the cache under another version. */
    const plant = (version: string): void => {
      const build = join(cache, 'replab/engines/builds', version);
      writeScript(
        join(build, 'bin/redis-server'),
        `[ "$1" = --version ] && exec echo v=${version}\necho ${version} >'${started}'\nexec '${real}' "$@"`,
      );
      symlinkSync(build, join(cache, `replab/engines/redis-${version}`));
    };
    for (const version of ['90.0.1', '91.0.0']) plant(version);
    const { run, ok } = shell(stateHome);
    const replab = (...args: string[]): Promise<Ran> =>
      run(args, { env: { XDG_CACHE_HOME: cache }, cwd: project });
    const findVersion = async (...flags: string[]): Promise<string> => {
      writeFileSync(started, 'default');
      expect(await replab('up', ...flags)).toMatchObject({ exit: 0 });
      await ok('down', '--keep');
      return readFileSync(started, 'utf8').trim();
    };
    writeFileSync(join(project, 'own.yaml'), 'engine: redis@90\nnodes: 1\n');
    expect(await findVersion('--file', 'own.yaml')).toBe('90.0.1');
    expect(await replab('engines', 'remove', 'redis@90')).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('Cluster c1 uses it'),
    });
    expect(await replab('up', '--engine', 'valkey')).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('redis@90, not valkey'),
    });

    // Earlier releases recorded only the program.
    const file = join(stateHome, 'replab/c1/cluster.json');
    writeFileSync(
      file,
      JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), serverMajor: undefined }),
    );
    expect(await findVersion('--engine', 'redis')).toBe('90.0.1');

    rmSync(join(cache, 'replab/engines'), { recursive: true });
    expect(await replab('up')).toMatchObject({
      exit: 7,
      stderr: expect.stringContaining('engines install redis@90`'),
    });
    for (const version of ['90.2.0', '91.0.0']) plant(version);
    expect(await findVersion()).toBe('90.2.0');
    expect(await replab('up', '--engine', 'redis@91')).toMatchObject({
      exit: 0,
      stdout: expect.stringContaining('Redis 91.0.0 has opened the kept data of redis@90'),
    });
    await ok('down', '--keep');
    expect(await findVersion()).toBe('91.0.0');
    rmSync(join(cache, 'replab/engines'), { recursive: true });
    plant('92.0.0');
    expect(await findVersion()).toBe('92.0.0');
    await ok('down', '-c', 'c1');
    expect(await findVersion('--engine', 'redis', '--nodes', '1')).toBe('default');
  },
);

const newest = (await listPostgresVersions()).at(-1);
const hasDownload = has(
  'postgres-download',
  newest?.isDownloaded === true,
  'replab engines install postgres',
);

test.runIf(isRoot() && hasDownload)(
  'without user namespaces, root runs PostgreSQL from its private cache',
  async () => {
    const dir = tempDir();
    writeScript(join(dir, 'unshare'), 'exit 1');
    const { run, json, env } = shell();
    const up = ['up', '--engine', newest!.word, '--nodes', '1'];
    expect(await run(up, { env: { PATH: `${dir}:${env['PATH']}` } })).toMatchObject({ exit: 0 });
    const { pid } = (await json<Snapshot>('status')).nodes[0]!;
    expect(readFileSync(`/proc/${pid}/status`, 'utf8')).toMatch(/^Uid:\s+65534/m);
  },
);
