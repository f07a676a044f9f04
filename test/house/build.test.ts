import { execFileSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { collectNotices } from '../../.config/notices.ts';
import { joinBytecodes, readBytecode } from '../../.config/precompiled/bytecode.ts';
import { nodeFlags } from '../../src/engines/replab/node-flags.ts';
import manifest from '../../package.json' with { type: 'json' };
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';

const readBuilt = (name: string): string => readFileSync(join(root, 'dist', name), 'utf8');

/** The notices of one bundled package with these files. */
function noticesOf(folder: string, files: Readonly<Record<string, string>>): string {
  const dir = tempDir();
  const fields = JSON.stringify({ name: 'inner', version: '1.0.0', license: 'MIT' });
  for (const [name, text] of Object.entries({ ...files, 'package.json': fields })) {
    mkdirSync(dirname(join(dir, folder, name)), { recursive: true });
    writeFileSync(join(dir, folder, name), text);
  }
  return collectNotices(dir, ['src/own.ts', `${folder}/lib/a.js`, `${folder}/lib/b.js`]);
}

describe('notices', () => {
  test('a nested package has its own, with its NOTICE', () => {
    const files = { 'LICENSE.md': 'Copyright 2020: the terms.', NOTICE: 'More credit.' };
    expect(noticesOf('node_modules/outer/node_modules/@scope/inner', files)).toBe(
      'inner 1.0.0 (MIT)\n\nCopyright 2020: the terms.\n\nMore credit.\n',
    );
  });

  test('the terms may stand in a README', () => {
    const terms = 'Copyright 2020\n\nPermission is granted.';
    const files = { 'README.md': `# inner\n\n## License\n\n${terms}\n\n## Thanks\n` };
    expect(noticesOf('node_modules/inner', files)).toBe(`inner 1.0.0 (MIT)\n\n${terms}\n`);
  });

  test.for([
    {},
    { LICENSE: '\n' },
    { LICENSE: 'The above copyright notice stays.' },
    { 'README.md': '## License\n\nMIT\n' },
  ])('%j fails the build', (files) => {
    expect(() => noticesOf('node_modules/inner', files)).toThrow(
      'node_modules/inner is bundled, but has no licence text with a copyright line.',
    );
  });

  test('those of dist/ have a nested package, a NOTICE, and a text that its package lacks', () => {
    const notices = readBuilt('licenses.txt');
    const missing = [
      /^signal-exit \S+ \(ISC\)\n\nThe ISC License/m,
      /Lodash/,
      /^jsonata .*\n\n© Copyright IBM/m,
      /^yoga-layout .*\n\nMIT License\n\nCopyright \(c\) Meta.*\n\nPermission/m,
    ].filter((notice) => !notice.test(notices));
    expect(
      missing,
      'Correct .config/notices.ts, or name another package here if this one has left dist/',
    ).toEqual([]);
  });
});

test('only the chunks have execa, and the node has no valibot', () => {
  const scripts = readdirSync(join(root, 'dist')).filter((file) => file.endsWith('.js'));
  const holding = (name: string): string[] =>
    scripts
      .filter((file) => readBuilt(file).includes(`// node_modules/${name}/`))
      .map((file) => file.split('-')[0]!);
  expect(holding('execa'), 'Keep execa external in .config/precompiled/build.ts').toEqual(['chunks']);
  expect(holding('valibot'), 'Remove the import that brings valibot into the other process').toEqual([
    'chunks',
    'load',
    'supervisor',
  ]);
});

// V8 rejects bytecode without a word, and every cluster would only start more slowly.
test.for([
  ['supervisor', []],
  ['proxy', []],
  ['load', []],
  ['node', nodeFlags],
] as const)('V8 accepts the bytecode of %s, under the flags of that process', ([name, flags]) => {
  const spy = `
    vm.Script = class extends vm.Script {
      runInThisContext() { console.log(this.cachedDataRejected); process.exit(); }
    };
    import(process.argv[1]);`;
  const args = [...flags, '--eval', spy, join(root, 'dist', `${name}.js`)];
  const isRejected = execFileSync(process.execPath, args, { encoding: 'utf8' });
  expect(isRejected, 'Give the process its flags of V8 in .config/precompiled/processes.ts').toBe('false\n');
});

test('damaged bytecode is not used', () => {
  const path = join(tempDir(), 'bytecode');
  const whole = joinBytecodes([Buffer.from('first'), Buffer.from('second')]);
  const readAs = (contents: Uint8Array): string | undefined => {
    writeFileSync(path, contents);
    const file = openSync(path, 'r');
    onTestFinished(() => closeSync(file));
    return readBytecode(file, 1)?.toString();
  };
  expect(readAs(whole)).toBe('second');
  for (const damaged of [whole.with(whole.indexOf('second'), 0), whole.subarray(0, -1), Buffer.alloc(0)])
    expect(readAs(damaged)).toBeUndefined();
});

test('the package has a bundled dependency, which a global install from git needs: see .config/prepare.sh', () => {
  expect(
    Object.keys(manifest.dependencies),
    'Name one of the `dependencies` in `bundleDependencies` of package.json',
  ).toContain(manifest.bundleDependencies[0]);
});
