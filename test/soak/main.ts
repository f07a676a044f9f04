/**
 * Kills nodes, supervisors and commands of the built package at drawn instants, under load, and looks whether
 * anything acknowledged is lost, any store is damaged, or any process is left.
 *
 *   npm run soak [-- --kills N] [--seed N] [--clusters N]
 *   npm run soak -- --promotions N [--seed N]     N promotions under load with each `--sync` that promises anything
 *   npm run soak -- --failovers N [--seed N]      N kills of the leader under load with `--sync 1 --failover quorum`
 *
 * Exit 0 when nothing is, 1 otherwise. A seed draws the same kills; when they hit is up to the machine.
 */
import { readdirSync, rmSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { createRng } from '../../src/lib/rng.ts';
import { formatWrites } from './audited-load.ts';
import { killLeadersUnderLoad } from './failovers.ts';
import { Life } from './life.ts';
import { promoteUnderLoad } from './promotions.ts';
import { SoakShell } from './shell.ts';
import { Tally } from './tally.ts';

const { values } = parseArgs({
  options: {
    kills: { type: 'string', default: '100' },
    seed: { type: 'string', default: '1' },
    clusters: { type: 'string', default: '3' },
    promotions: { type: 'string', default: '0' },
    failovers: { type: 'string', default: '0' },
  },
});
const numbers = [values.kills, values.seed, values.clusters, values.promotions, values.failovers].map(Number);
const [kills, seed, clusters, promotions, failovers] = numbers as [number, number, number, number, number];
if (!numbers.every((number) => Number.isSafeInteger(number) && number >= 0) || clusters === 0) {
  console.error(
    'usage: npm run soak [-- --kills N | --promotions N | --failovers N] [--seed N] [--clusters N]',
  );
  process.exit(3);
}

const shell = new SoakShell();
process.once('exit', () => shell.endAll());
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));
const rng = createRng(seed);
const begun = performance.now();
const { run, what } = chooseRun();
const problems = await run();

const left = await shell.awaitNoLeftovers(10_000);
for (const process of left) problems.push(`left running: ${process}`);
const state = problems.length === 0 ? readdirSync(shell.root) : [];
for (const name of state) problems.push(`left in the state directory: ${name}`);

console.log(`${((performance.now() - begun) / 1000).toFixed(0).padStart(6)}  seconds`);
for (const problem of problems) console.log(`PROBLEM ${problem}`);
if (problems.length === 0) {
  rmSync(shell.stateHome, { recursive: true, force: true });
  console.log('nothing acknowledged is lost, every store is sound, nothing is left running');
} else {
  console.log(`the state is kept in ${shell.stateHome}`);
  process.exitCode = 1;
}
console.log(`again: npm run soak -- ${what} --seed ${seed}`);

function chooseRun() {
  if (promotions > 0) return { run: promote, what: `--promotions ${promotions}` };
  if (failovers > 0) return { run: failOver, what: `--failovers ${failovers}` };
  return { run: kill, what: `--kills ${kills} --clusters ${clusters}` };
}

async function kill(): Promise<string[]> {
  console.log(`seed ${seed}, ${kills} kills, ${clusters} clusters at a time`);
  const tally = new Tally(kills);
  const progress = setInterval(() => console.log(tally.line()), 10_000);
  await Promise.all(
    Array.from({ length: clusters }, async (_, i) => {
      const own = rng.fork(`cluster ${i}`);
      for (let life = 1; !tally.isReached; life += 1) {
        const name = `s${i}-${life}`;
        await new Life(name, own.fork(name), shell, tally).live();
      }
    }),
  );
  clearInterval(progress);
  console.log(`\n${tally.summary()}`);
  return tally.problems;
}

async function promote(): Promise<string[]> {
  console.log(`seed ${seed}, ${promotions} promotions with each setting of --sync`);
  return await promoteUnderLoad(promotions, rng, shell, (tally) => {
    const { sync, longestMs } = tally;
    console.log(
      `--sync ${sync.padEnd(8)} ${tally.promotions} promotions, ${formatWrites(tally)}; they waited ${longestMs} ms at most`,
    );
  });
}

async function failOver(): Promise<string[]> {
  console.log(`seed ${seed}, ${failovers} kills of the leader`);
  const tally = await killLeadersUnderLoad(failovers, rng, shell);
  console.log(`${tally.kills} leaders killed, ${formatWrites(tally)}`);
  return [...tally.problems];
}
