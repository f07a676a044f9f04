/**
 * Compares checkers with the reference, which tries everything, on random histories: N for each
 * claim, on each kind it is about as many.
 *
 *   npm run reference [-- --histories N] [--seed N] [--claim NAME] [--witness-each N]
 *
 * Exit 0 when they agree on each, 1 otherwise.
 */
import { parseArgs } from 'node:util';
import { checkers } from '../../../../src/verify/checkers/checkers.ts';
import { compare } from './comparison.ts';
import { suites } from './suites.ts';

const { values } = parseArgs({
  options: {
    histories: { type: 'string', default: '10000' },
    seed: { type: 'string', default: '1' },
    'witness-each': { type: 'string', default: '20' },
    claim: { type: 'string' },
  },
});
const [histories, seed, each] = [
  Number(values.histories),
  Number(values.seed),
  Number(values['witness-each']),
];
const chosen = checkers.filter(({ name }) => [undefined, name].includes(values.claim));
if (
  chosen.length === 0 ||
  ![histories, seed, each].every(Number.isSafeInteger) ||
  histories < 1 ||
  each < 1
) {
  console.error('usage: npm run reference [-- --histories N] [--seed N] [--claim NAME] [--witness-each N]');
  process.exit(3);
}

console.log(`${histories} histories for each claim, seed ${seed}\n`);
console.log('| claim | both valid | both violated | not decided | witnesses | disagreements |');
console.log('|---|---:|---:|---:|---:|---:|');
for (const checker of chosen) {
  const { valid, violated, unknown, witnesses, disagreements } = compare(
    suites,
    checker,
    seed,
    histories,
    each,
  );
  const counts = [valid, violated, unknown, witnesses, disagreements.length].map((count) =>
    count.toLocaleString('en'),
  );
  console.log(`| \`${checker.name}\` | ${counts.join(' | ')} |`);
  for (const text of disagreements.toSorted((a, b) => a.length - b.length).slice(0, 2))
    console.error(`\n${text}\n`);
  if (disagreements.length > 0) process.exitCode = 1;
}
