/**
 * Tries each way to install replab with each Node.js, and prints the table. It needs the npm registry.
 *
 *   npm run test:install -- [20|24|26 ...] [pack|global-file|global-git|project-git|npx-file ...]
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { root } from '../support/root.ts';
import { installTools } from './node-tools.ts';
import { createRepository, createUser, expectWorking, type, ways, type User } from './ways.ts';

/** Each Node.js with the npm that comes with it. 26.0 is the oldest that replab runs on. */
const versions = {
  20: { node: '20', npm: '10' },
  24: { node: '24', npm: '11' },
  26: { node: '26.0.0', npm: '11' },
};
const majors = Object.keys(versions);
const rows = ['pack', ...Object.keys(ways)];

const asked = process.argv.slice(2);
const unknown = asked.find((word) => ![...majors, ...rows].includes(word));
if (unknown !== undefined) {
  console.error(`${unknown} is none of: ${[...majors, ...rows].join(', ')}`);
  process.exit(3);
}
const chosen = (all: string[]): string[] =>
  all.some((one) => asked.includes(one)) ? all.filter((one) => asked.includes(one)) : all;

const scratch = mkdtempSync(join(tmpdir(), 'rl-install-'));
const table: Record<string, Record<string, string>> = {};
try {
  const repository = await createRepository(join(scratch, 'repository'));
  for (const [major, version] of Object.entries(versions)) {
    if (chosen(majors).includes(major))
      await tryColumn(major, await installTools(join(root, '.tmp/install', major), version), repository);
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
console.table(table);

async function tryColumn(major: string, tools: string, repository: string): Promise<void> {
  const dir = join(scratch, major);
  const userFor = (row: string): User => createUser(join(dir, row), tools, join(dir, 'cache'));
  const cell = async (row: string, work: () => Promise<void>): Promise<void> => {
    let result = 'works';
    await work().catch((error: unknown) => {
      console.error(String(error));
      result = 'FAILS';
      process.exitCode = 1;
    });
    console.error(`Node.js ${major}, ${row}: ${result}`);
    (table[row] ??= {})[`Node.js ${major}`] = result;
  };

  const packer = userFor('pack');
  let tarball = '';
  if (chosen(rows).includes('pack')) {
    await cell('pack', async () => {
      const line = `git clone --quiet '${repository}' clone && cd clone && npm pack --pack-destination ..`;
      tarball = join(packer.cwd, (await type(packer, line)).stdout.split('\n').at(-1)!);
    });
  } else {
    const args = ['pack', '--silent', '--pack-destination', packer.cwd];
    tarball = join(packer.cwd, (await execa('npm', args, { cwd: root })).stdout);
  }

  let fetches = 0;
  for (const [row, install] of Object.entries(ways).filter(([name]) => chosen(rows).includes(name))) {
    await cell(row, async () => {
      const user = userFor(row);
      const said = await expectWorking(user, await install(user, { tarball, repository }));
      if (said.includes('It fetches')) fetches += 1;
      assert.equal(fetches, major === '26' ? 0 : 1, 'only an old Node.js fetches a runtime, and only once');
      assert.doesNotMatch(said, /Warning/);
    });
  }
}
