import { expect, test } from 'vitest';
import { expandScripts, letsEnvFileWin } from '../../../src/app/project/scripts.ts';

const scripts = new Map(
  Object.entries({ 'db:up': 'env-cmd knex', postlint: 'npm run db:up', loop: 'npm run loop' }),
);

test.for([
  ['npm run -s db:up', true],
  ['run-s db:*', true],
  ['concurrently npm:db:up', true],
  ['yarn lint', true],
  ['dotenv -o -- jest', true],
  ['set -a; . ./.env; pytest', true],
  ['env-cmd a && env-cmd --no-override b', true],
  ['npm run loop', false],
  ['npm run build && npx lint db:up', false],
  ['npm exec lint', false],
  ['env-cmd --no-override jest', false],
  ['dotenv -e .env.test -- jest -o', false],
  ['source .env/bin/activate && pytest', false],
] as const)('with `%s`, .env wins: %s', ([command, wins]) => {
  expect(letsEnvFileWin(expandScripts(command, scripts))).toBe(wins);
});
