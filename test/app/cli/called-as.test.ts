import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { calledAs, calledElsewhere, withCommand } from '../../../src/app/cli/called-as.ts';
import { pageTypedAs } from '../../../src/app/cli/readable.ts';
import { tempDir } from '../../support/until.ts';

/** Makes a package in `dir`, and a link to its program if `link` is given. Returns the path of the program. */
function install(dir: string, link?: string): string {
  const program = join(dir, 'bin/replab');
  mkdirSync(dirname(program), { recursive: true });
  writeFileSync(program, '', { mode: 0o755 });
  if (link !== undefined) {
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(program, link);
  }
  return program;
}

const installIn = (project: string): string =>
  install(join(project, 'node_modules/replab'), join(project, 'node_modules/.bin/replab'));

/** npm puts a folder on the path of this process, which the user's shell does not have there. */
const underNpm = (project: string) => ({
  PATH: `${project}/node_modules/.bin:/nowhere`,
  npm_execpath: '/npm',
});

describe('suggested commands begin with what the user’s shell can start', () => {
  test('a clone', () => {
    const home = realpathSync(tempDir());
    const clone = join(home, 'my clone');
    const program = install(clone);
    const from = (cwd: string | null, env = {}): string => calledAs({ env, cwd, program });
    expect(from(home, { PATH: `/nowhere:${clone}/bin` })).toBe('replab');
    expect(from(clone)).toBe('bin/replab');
    expect(from(join(clone, 'bin'))).toBe('./replab');
    expect(from(home)).toBe(`'my clone/bin/replab'`);
    expect(from(null)).toBe(`'${program}'`);
    const script = { ...underNpm(clone), npm_package_json: join(clone, 'package.json') };
    expect(from(clone, { ...script, INIT_CWD: clone })).toBe('bin/replab');
    expect(from(clone, { ...script, INIT_CWD: join(clone, 'labs') })).toBe('../bin/replab');
    expect(from(clone, { ...underNpm(clone), npm_command: 'exec' })).toBe('bin/replab');
  });

  test('another terminal has neither the folder of this one, nor a clone on its path', () => {
    const home = realpathSync(tempDir());
    const clone = install(join(home, 'clone'));
    for (const env of [{}, { PATH: dirname(clone) }, { PATH: `${dirname(clone)}/` }])
      expect(calledElsewhere({ env, cwd: home, program: clone })).toBe(clone);
    const link = join(home, 'npm/bin/replab');
    const program = install(join(home, 'npm/lib/node_modules/replab'), link);
    expect(calledElsewhere({ env: { PATH: dirname(link) }, cwd: home, program })).toBe('replab');
    expect(calledElsewhere({ env: {}, cwd: home, program })).toBe(link);
    const project = join(home, 'app');
    // Outside of the project, `npx replab` would ask the registry.
    expect(calledElsewhere({ env: {}, cwd: project, program: installIn(project) })).toBe(
      join(project, 'node_modules/.bin/replab'),
    );
  });

  test('a global prefix that is not on the path', () => {
    const home = realpathSync(tempDir());
    const program = install(join(home, 'npm/lib/node_modules/replab'), join(home, 'npm/bin/replab'));
    expect(calledAs({ env: {}, cwd: home, program })).toBe('npm/bin/replab');
  });

  test('a project: npx finds replab inside it, and nowhere else', () => {
    const home = realpathSync(tempDir());
    const project = join(home, 'app');
    const program = installIn(project);
    expect(calledAs({ env: {}, cwd: join(project, 'src'), program })).toBe('npx replab');
    expect(calledAs({ env: underNpm(project), cwd: project, program })).toBe('npx replab');
    expect(calledAs({ env: underNpm(project), cwd: home, program })).toBe('app/node_modules/.bin/replab');
  });

  test.for([
    {
      saved: 'file:../../replab.tgz',
      typed: 'file:replab.tgz',
      cwd: '',
      called: 'npx --yes file:replab.tgz',
    },
    {
      saved: 'file:../../replab.tgz',
      typed: 'file:replab.tgz',
      cwd: 'a',
      called: 'npx --yes file:HOME/replab.tgz',
    },
    // npm 10 does not keep what was typed.
    { saved: 'file:../../replab.tgz', typed: null, cwd: '', called: 'npx --yes file:HOME/replab.tgz' },
    { saved: 'git+file:///src/replab', typed: null, cwd: '', called: 'npx git+file:///src/replab' },
    {
      saved: 'git+https://me:secret@git.test/r',
      typed: null,
      cwd: '',
      called: 'npx git+https://me@git.test/r',
    },
    { saved: '^1.0.0', typed: null, cwd: '', called: 'npx replab' },
  ])('npx of $saved: $called', ({ saved, typed, cwd, called }) => {
    const home = realpathSync(tempDir());
    const cache = join(home, '_npx/0a1b');
    const program = installIn(cache);
    const manifest = {
      dependencies: { replab: saved },
      ...(typed === null ? {} : { _npx: { packages: [typed] } }),
    };
    writeFileSync(join(cache, 'package.json'), JSON.stringify(manifest));
    const env = { ...underNpm(cache), npm_command: 'exec' };
    expect(calledAs({ env, cwd: join(home, cwd), program })).toBe(called.replace('HOME', home));
  });
});

test('command lines in backquotes are changed, and nothing else', () => {
  const text = 'replab is up: see `replab status`, but not ` ```replab fix `.';
  expect(withCommand(text, 'npx replab')).toBe(
    'replab is up: see `npx replab status`, but not ` ```replab fix `.',
  );
  expect(withCommand('`replab up`', `'a$&/replab'`)).toBe("`'a$&/replab' up`");
  expect(withCommand(text, '')).toBe('replab is up: see `status`, but not ` ```replab fix `.');
});

test('in a page, the lines of its blocks of code are command lines too', () => {
  const page =
    'replab is here: `replab up`.\n\n```sh\nreplab get x --json | replab expect x\n```\nreplab ends.';
  expect(pageTypedAs(page, 'npx replab')).toBe(
    'replab is here: `npx replab up`.\n\n```sh\nnpx replab get x --json | npx replab expect x\n```\nreplab ends.',
  );
});

test('a Markdown file in a page, and the names of its blocks, stay as they are', () => {
  const page = '````\n```replab goal\nexpect x\n```\n````\nWrite a `replab goal` block.';
  expect(pageTypedAs(page, 'npx replab')).toBe(page);
});

test('a link to another page names the command that prints it, but only once', () => {
  const kept = '[`replab help traps`](traps.md), [below](#limits), [a lab](../labs/a.md)';
  expect(pageTypedAs(`[tables](sql-tables.md#limits), ${kept}`, 'replab')).toBe(
    `[tables](sql-tables.md#limits) (\`replab help sql-tables\`), ${kept}`,
  );
});
