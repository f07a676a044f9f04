/**
 * Tries each way to install replab with each npm, and prints the table. It needs the npm registry.
 * The arguments choose columns and rows: `npm run test:install -- 12 global-git`.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { minNodeVersion } from '../../bin/needs.js';
import { root } from '../support/root.ts';
import { installTools } from './node-tools.ts';
import { createRepository, createUser, expectRefusal, expectWorking, type, ways, type User } from './ways.ts';

/** Each npm, with a Node.js that it supports and replab refuses. The other rows use the oldest Node.js that replab accepts. */
const oldNodeOfNpm: Readonly<Record<string, string>> = { 11: '20', 12: '26.0.0' };
const columns = Object.keys(oldNodeOfNpm);
const rows = ['pack', ...Object.keys(ways), 'old-node'];

const asked = process.argv.slice(2);
const unknown = asked.find((word) => ![...columns, ...rows].includes(word));
if (unknown !== undefined) {
  console.error(`${unknown} is none of: ${[...columns, ...rows].join(', ')}`);
  process.exit(3);
}
const chosen = (all: string[]): string[] =>
  all.some((one) => asked.includes(one)) ? all.filter((one) => asked.includes(one)) : all;

const scratch = mkdtempSync(join(tmpdir(), 'rl-install-'));
const table: Record<string, Record<string, string>> = {};
try {
  const repository = await createRepository(join(scratch, 'repository'));
  for (const npm of chosen(columns)) await tryColumn(npm, repository);
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
console.table(table);

async function tryColumn(npm: string, repository: string): Promise<void> {
  const tools = await installTools({ node: minNodeVersion, npm });
  const userFor = (row: string, path = tools): User => createUser(join(scratch, npm, row), path);
  const tryCell = async (row: string, work: () => Promise<void>): Promise<void> => {
    if (!chosen(rows).includes(row)) return;
    let result = 'works';
    await work().catch((error: unknown) => {
      console.error(String(error));
      result = 'FAILS';
      process.exitCode = 1;
    });
    console.error(`npm ${npm}, ${row}: ${result}`);
    (table[row] ??= {})[`npm ${npm}`] = result;
  };

  const packer = userFor('pack');
  const sources = { repository, tarball: '' };
  await tryCell('pack', async () => {
    const line = `git clone --quiet '${repository}' clone && cd clone && npm pack --pack-destination ..`;
    sources.tarball = join(packer.cwd, (await type(packer, line)).stdout.split('\n').at(-1)!);
  });
  if (sources.tarball === '') {
    const args = ['pack', '--silent', '--pack-destination', packer.cwd];
    sources.tarball = join(packer.cwd, (await execa('npm', args, { cwd: root })).stdout);
  }

  for (const [row, install] of Object.entries(ways)) {
    await tryCell(row, async () => {
      const user = userFor(row);
      await expectWorking(user, await install(user, sources));
    });
  }

  await tryCell('old-node', async () => {
    const oldTools = await installTools({ node: oldNodeOfNpm[npm]!, npm });
    await expectRefusal(userFor('old-node', oldTools), sources, join(tools, 'node'));
  });
}
