/** The ways to install replab, as a user types them, and the commands that must work afterwards. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { root } from '../support/root.ts';

export interface User {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

export interface Sources {
  readonly tarball: string;
  readonly repository: string;
}

/** A user in the new folder `dir`, whose shell has the Node.js and npm of `tools` and nothing of a running npm script. */
export function createUser(dir: string, tools: string, cache = join(dir, 'cache')): User {
  mkdirSync(dir, { recursive: true });
  const ofScript =
    /^(?:npm_(?!config_(?:registry|cache|userconfig|cafile|.*proxy)$)|REPLAB_|INIT_CWD$|NODE$)/;
  const path = process.env['PATH']!.split(':').filter(
    (folder) => !folder.includes('/node_modules/') && !existsSync(join(folder, 'replab')),
  );
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !ofScript.test(name))),
    PATH: [tools, ...path].join(':'),
    XDG_STATE_HOME: join(dir, 'state'),
    XDG_CACHE_HOME: cache,
    NO_COLOR: '1',
    npm_config_prefix: join(dir, 'global'),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    // npm warns about settings of the machine, which says nothing about replab.
    npm_config_loglevel: 'error',
  };
  return { cwd: dir, env };
}

/** Runs a command line in the user's shell. Throws unless it exits 0. */
export function type(user: User, line: string): Promise<{ stdout: string; stderr: string }> {
  return execa('sh', ['-c', line], { ...user, extendEnv: false, stdin: 'ignore' });
}

/** Makes a repository of the files as they are now, committed or not. It is what a fresh clone would have. */
export async function createRepository(dir: string): Promise<string> {
  const listed = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const { stdout } = await execa('git', listed, { cwd: root });
  for (const file of stdout.split('\0').filter((one) => one !== '' && existsSync(join(root, one))))
    cpSync(join(root, file), join(dir, file));
  const git = execa({ cwd: dir });
  await git`git init --quiet`;
  await git`git add --all`;
  await git`git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit --quiet -m replab`;
  return dir;
}

/** Each installs replab, and returns the command that starts it. Hints must begin with the same. */
export const ways = {
  'global-file': async (user, { tarball }) => {
    await type(user, `npm install -g '${tarball}'`);
    return 'global/bin/replab';
  },
  'global-git': async (user, { repository }) => {
    await type(user, `npm install -g 'git+file://${repository}'`);
    return 'global/bin/replab';
  },
  'project-git': async (user, { repository }) => {
    writeFileSync(join(user.cwd, 'package.json'), '{}');
    await type(user, `npm install 'git+file://${repository}'`);
    // Without this link, npx would ask the registry for a package named replab.
    assert.ok(existsSync(join(user.cwd, 'node_modules/.bin/replab')));
    return 'npx replab';
  },
  'npx-file': (_user, { tarball }) => Promise.resolve(`npx --yes file:${tarball}`),
} satisfies Record<string, (user: User, sources: Sources) => Promise<string>>;

/** Runs `up`, `put`, `sql`, `down` and a lab. Returns what `up`, the first of them, wrote to standard error. */
export async function expectWorking(user: User, replab: string): Promise<string> {
  const { stderr } = await type(user, `${replab} up --nodes 2`);
  try {
    assert.ok(stderr.includes(`\n  ${replab} put `), `a hint must begin with "${replab}":\n${stderr}`);
    assert.equal((await type(user, `${replab} put x 1 --quiet`)).stderr, '');
    assert.match((await type(user, `${replab} sql 'select 6 * 7 as answer'`)).stdout, /\b42\b/);
  } finally {
    assert.match((await type(user, `${replab} down`)).stdout, /none is left/);
  }
  await type(user, `${replab} lab run leader-follower --ci`);
  return stderr;
}
