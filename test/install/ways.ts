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
export function createUser(dir: string, tools: string): User {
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
    XDG_CACHE_HOME: join(dir, 'cache'),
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

/** Each installs replab as docs/install.md says, and returns the command that starts it. Hints must begin with the same. */
export const ways = {
  clone: async (user, { repository }) => {
    await type(user, `git clone --quiet '${repository}' clone && cd clone && npm run demo`);
    return 'clone/bin/replab';
  },
  'global-file': async (user, { tarball }) => {
    await type(user, `npm install -g '${tarball}'`);
    return 'global/bin/replab';
  },
  'global-git': async (user, { repository }) => {
    await type(user, `npm install -g --allow-git=root 'git+file://${repository}'`);
    return 'global/bin/replab';
  },
  'prefix-git': async (user, { repository }) => {
    await type(user, `npm install -g --allow-git=root --prefix "$PWD/local" 'git+file://${repository}'`);
    return 'local/bin/replab';
  },
  'offline-kit': async (user, { tarball }) => {
    await type(user, `npm install -g --prefix ./packed '${tarball}' && mv packed kit`);
    return 'kit/bin/replab';
  },
  'project-file': (user, { tarball }) => addToProject(user, tarball),
  'project-git': (user, { repository }) => {
    writeFileSync(join(user.cwd, '.npmrc'), 'allow-git=root\n');
    return addToProject(user, `git+file://${repository}`);
  },
  // As in docs/library.md.
  'project-clone': async (user, { repository }) => {
    const clone = `${user.cwd}-replab`;
    await type(user, `git clone --quiet '${repository}' '${clone}' && cd '${clone}' && npm ci`);
    return addToProject(user, clone);
  },
  'npx-file': (_user, { tarball }) => Promise.resolve(`npx --yes file:${tarball}`),
} satisfies Record<string, (user: User, sources: Sources) => Promise<string>>;

/** Installs twice: as the author of a project does, and from the lockfile, as its CI does. */
async function addToProject(user: User, source: string): Promise<string> {
  writeFileSync(join(user.cwd, 'package.json'), '{}');
  for (const line of [`npm install -D '${source}'`, 'npm ci']) {
    await type(user, line);
    await type(user, `node --input-type=module -e "import { Cluster } from 'replab'"`);
    // Without this link, npx would ask the registry for a package named replab.
    assert.ok(existsSync(join(user.cwd, 'node_modules/.bin/replab')));
  }
  return 'npx replab';
}

/** The user's Node.js is too old. Each way in must say so, and the command must work with `newNode`. */
export async function expectRefusal(user: User, sources: Sources, newNode: string): Promise<void> {
  const stderr = /^(?:Error: )?replab needs Node.js \S+ or newer, but \S+ is [\d.]+(?:: .+)?$/m;
  const replab = await ways['global-file'](user, sources);
  await assert.rejects(type(user, `${replab} up`), { exitCode: 7, stderr });
  const load = `cd global/lib && node --input-type=module -e "import 'replab'"`;
  await assert.rejects(type(user, load), { stderr });

  await type(user, `git clone --quiet '${sources.repository}' clone`);
  for (const line of ['npm test', 'npm run demo', 'npm ci'])
    await assert.rejects(type(user, `cd clone && ${line}`), { exitCode: 7, stderr }, line);

  const named = { ...user, env: { ...user.env, REPLAB_NODE: newNode } };
  await type(named, 'npm uninstall -g replab');
  await ways['global-git'](named, sources);
  const { stdout: own } = await type(user, 'node --version');
  const program = `sh -c 'replab put x 1 >&2 && node --version'`;
  assert.equal((await type(named, `${replab} run --nodes 1 -- ${program}`)).stdout, own);
}

/** Runs `up`, `put`, `sql`, `down` and a lab. */
export async function expectWorking(user: User, replab: string): Promise<void> {
  const { stderr } = await type(user, `${replab} up --nodes 2`);
  try {
    assert.doesNotMatch(stderr, /Warning/);
    assert.ok(stderr.includes(`\n  ${replab} put `), `a hint must begin with "${replab}":\n${stderr}`);
    assert.equal((await type(user, `${replab} put x 1 --quiet`)).stderr, '');
    assert.match((await type(user, `${replab} sql 'select 6 * 7 as answer'`)).stdout, /\b42\b/);
  } finally {
    assert.match((await type(user, `${replab} down`)).stdout, /none is left/);
  }
  await type(user, `${replab} lab run leader-follower --ci`);
}
