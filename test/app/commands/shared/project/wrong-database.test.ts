import { expect, test } from 'vitest';
import { parseNamedUrl } from '../../../../../src/app/commands/clusters/env-option.ts';
import type { Launch } from '../../../../../src/app/commands/shared/project/launch.ts';
import { enterProject } from '../../../../support/project.ts';
import { inspect } from './launch.ts';

const url = 'postgres://me:hunter2@db.invalid/mine';
const withScripts = (scripts: object, more = {}) => ({
  'package.json': JSON.stringify({ scripts, ...more }),
});

function judge(command: string, files: Record<string, string> = {}, launch: Partial<Launch> = {}) {
  enterProject({ '.env': `DATABASE_URL=${url}`, ...files });
  const { hazards, verdict } = inspect(command, launch);
  expect(JSON.stringify(hazards.map(({ detail, advice }) => [detail, advice]))).not.toMatch(
    /hunter2|db\.invalid/,
  );
  return verdict;
}

test.for([
  ['.env', 'jest'],
  ['settings', 'env-cmd -f settings jest'],
] as const)('a file of variables that is no text is refused: %s', ([name, command]) => {
  // As in UTF-16 without a byte order mark.
  expect(judge(command, { [name]: 'A\0=\x001\0' })).toBe('refused');
});

test.for(['.env.swp', '.env.gpg', '.env.production.enc'])('%s is no file of variables', (name) => {
  expect(judge('jest', { [name]: '\0\0' })).toBe('safe');
});

const loaderScripts = withScripts({
  'db:up': 'env-cmd knex',
  postlint: 'npm run db:up',
  loop: 'npm run loop',
});

test.for([
  ['npm run -s db:up', 'refused'],
  ['run-s db:*', 'refused'],
  ['concurrently npm:db:up', 'refused'],
  ['yarn lint', 'refused'],
  ['npm run loop', 'safe'],
  ['npm run build && npx lint db:up', 'safe'],
  ['npm exec lint', 'safe'],
  ['env-cmd a && env-cmd --no-override b', 'refused'],
  ['env-cmd --no-override jest', 'safe'],
  ['env-cmd -f .env.other jest', 'safe'],
  ['env-cmd -f .env.$STAGE jest', 'closed'],
  ['dotenv -o -- jest', 'refused'],
  ['dotenvx run --overload -- jest', 'refused'],
  ['dotenvx run -- jest', 'safe'],
  ['npx dotenv -e .env -- jest -o', 'safe'],
  ['dotenv --file .env run pytest', 'refused'],
  ['dotenv run --no-override pytest', 'safe'],
  ['dotenv -e .env pytest', 'closed'],
  [`npx dotenv -v DATABASE_URL=${url} -- jest`, 'refused'],
  ['DOTENV_OVERRIDE=true node -r dotenv/config .', 'refused'],
  ['DOTENV_OVERRIDE=false node -r dotenv/config .', 'safe'],
  ['node -r dotenv/config . dotenv_config_override=true', 'closed'],
  ['set -a;. ./.env; pytest', 'refused'],
  ['sh -c "source .env && pytest"', 'refused'],
  ['source .env/bin/activate && pytest', 'safe'],
  ['export `cat .env`; pytest', 'refused'],
  [`export $(grep -vE '^(#|$)' .env | xargs) && pytest`, 'refused'],
  ['foreman start web', 'refused'],
  ['foreman start --env /dev/null', 'safe'],
  ['foreman run -e /dev/null rake', 'safe'],
  ['pipenv run pytest', 'refused'],
  ['export PIPENV_DONT_LOAD_ENV=true; pipenv run pytest', 'safe'],
  ['yarn loop "**/*.spec.ts"', 'safe'],
  ['npm install env-cmd && jest', 'safe'],
  ['/usr/bin/npm run db:up', 'refused'],
  ['concurrently pnpm:db:up', 'refused'],
  ['cross-env A=1 bash -euo pipefail -c "source .env && jest"', 'refused'],
  ['PIPENV_DONT_LOAD_ENV=1 pipenv run migrate && pipenv run pytest', 'refused'],
  // No closed port protects a file.
  ['env-cmd -f .env.sqlite jest', 'refused'],
  ['node --run db:up', 'refused'],
  ['concurrently "npm run loop -- -w" "npm run db:up"', 'refused'],
  ['bash -c cd api && . ../.env && pytest', 'refused'],
  ['cd api && true && cd - && env-cmd jest', 'refused'],
  ['dotenvx run --log-level error --overload -- jest', 'refused'],
  ['if source .env>/dev/null; then pytest; fi', 'refused'],
  ['. "$(pwd)/.env"; pytest', 'closed'],
  ['[ -n "$DATABASE_URL" ] || . ./.env; pytest', 'closed'],
  ['export $(grep API_KEY .env); pytest', 'closed'],
  ['DOTENV_OVERRIDE=true vite build && jest', 'closed'],
  // The file is missing, so the loader may get another.
  ['cp .env .env.ci && env-cmd -f .env.ci jest', 'closed'],
])('`%s` is %s', ([command, verdict]) => {
  expect(
    judge(command!, {
      ...loaderScripts,
      'api/a': '',
      '.env.sqlite': 'DATABASE_URL=file:a.db',
      '.env.other': 'A=1',
    }),
  ).toBe(verdict);
});

test.for([
  [{}, 'refused'],
  [{ dotenv: '18' }, 'safe'],
] as const)('`dotenv run` in a script, with the packages %j, is %s', ([dependencies, verdict]) => {
  expect(judge('npm test', withScripts({ test: 'dotenv run -- jest' }, { dependencies }))).toBe(verdict);
});

test.for([
  ['cd api && npm test', 'refused'],
  ['npm test --prefix api', 'refused'],
  ['npm test --prefix api && jest', 'closed'],
])('`%s` runs the script of api, and is %s', ([command, verdict]) => {
  const files = { '.env': '', 'api/package.json': '{"scripts": {"test": "env-cmd jest"}}' };
  expect(judge(command!, { ...files, 'api/.env': `DATABASE_URL=${url}` })).toBe(verdict);
});

test.for([
  [`DATABASE_URL=${url} jest`, 'refused'],
  ['cross-env DATABASE_URL="postgres://localhost:5432/test?a=1&b=2" jest', 'refused'],
  [`export DATABASE_URL=${url} && jest`, 'refused'],
  // Only a build gets this URL.
  [`DATABASE_URL=${url} prisma generate && jest`, 'closed'],
  // With PGPORT, these may reach the cluster.
  ['DATABASE_URL=postgres://localhost/test jest', 'closed'],
  ['DB_HOST=localhost jest', 'closed'],
  [`LEGACY_URL=${url} jest`, 'closed'],
  [`DATABASE_URL=\${DATABASE_URL:-${url}} jest`, 'safe'],
  ['DATABASE_URL=postgres://$PGUSER@$PGHOST:$PGPORT/test jest', 'safe'],
  ['DATABASE_URL=postgres://$USER@localhost:5432/test jest', 'refused'],
  ['PGPORT=5433 jest', 'closed'],
  ['DATABASE_URL=file:test.db jest', 'refused'],
  [`prisma migrate deploy && DATABASE_URL=${url} prisma generate`, 'closed'],
  [`[ -n "$DATABASE_URL" ] || export DATABASE_URL=${url}; jest`, 'closed'],
  [`jest # was DATABASE_URL=${url}`, 'safe'],
  [`concurrently "DATABASE_URL=${url} node ."`, 'closed'],
])('the script `%s` is %s', ([script, verdict]) => {
  expect(judge('npm test', withScripts({ test: script }))).toBe(verdict);
});

test('a fixed port is refused if `env` maps its variable', () => {
  expect(judge('DB_PORT=5433 jest', {}, { env: [parseNamedUrl('DB_PORT=port')] })).toBe('refused');
});

test('an argument that has the name of a script is not refused', () => {
  const files = withScripts({ migrate: `DATABASE_URL=${url} prisma migrate dev` });
  expect(judge('pnpm prisma migrate deploy', files)).toBe('closed');
});

test('a fixed address may be that of --port, and `keep` allows it', () => {
  const command = 'DATABASE_URL=postgres://localhost:5433/replab jest';
  expect(judge(command, {}, { fixedPort: 5433 })).toBe('safe');
  expect(judge(command.replace('localhost', 'db.invalid'), {}, { fixedPort: 5433 })).toBe('refused');
  expect(judge(command, {}, { env: [parseNamedUrl('DATABASE_URL=keep')] })).toBe('safe');
});

test.for([
  ['make test', 'include .env', 'refused'],
  ['make test', 'ifneq (,$(wildcard .env))\n  -include .env\nendif', 'refused'],
  ['make test', 'ifndef CI\ninclude .env\nendif', 'closed'],
  ['make test DATABASE_URL=$DATABASE_URL', 'include .env', 'closed'],
  ['make build && pytest', 'include .env', 'closed'],
  ['make test', `DATABASE_URL := ${url}`, 'closed'],
  ['make test', `DATABASE_URL ?= ${url}`, 'safe'],
  ['make test', 'ifneq (,$(wildcard a.env))\ninclude a.env\nelse\ninclude .env\nendif', 'closed'],
  ['make test', 'FILE ?= .env\ninclude $(FILE)', 'closed'],
  ['make test', `test: export DATABASE_URL = ${url} # mine`, 'closed'],
  ['env CI=1 make test', 'include .env', 'refused'],
  ['pytest && make lint', 'include .env', 'closed'],
  ['go test ./cmd/make', 'include .env', 'safe'],
  ['MAKEFLAGS=e make test', 'include .env', 'safe'],
  ['make -e test', 'include .env', 'safe'],
  ['make test', '# include .env\ninclude rules.mk', 'safe'],
])('`%s` with the Makefile %j is %s', ([command, Makefile, verdict]) => {
  expect(judge(command!, { Makefile: Makefile! })).toBe(verdict);
});

test('make is not refused for a URL that is built from the variables of replab', () => {
  const files = { Makefile: 'include .env', '.env': 'DATABASE_URL=postgres://${PGHOST}:${PGPORT}/shop' };
  expect(judge('make test', files)).toBe('closed');
});

test.for([
  [`DATABASE_URL=${url}\nVECTOR_DB_HOST=localhost`, [], 'closed'],
  ['SHOP_DB_HOST=localhost', [], 'refused'],
  [`DATABASE_URL=${url}\nDB_HOST=localhost`, [], 'refused'],
  ['POSTGRES_HOST=db\nPGPORT=5432', ['POSTGRES_HOST=host'], 'safe'],
  ['A=1', ['H=host', 'REDIS_PORT=port'], 'closed'],
  ['LOG=postgres://localhost', ['H=host', 'LOG=keep'], 'refused'],
  ['DB_DSN=pgsql:host=db.invalid', [], 'refused'],
  ['DB_CLIENT=better-sqlite3', [], 'refused'],
  ['DB_CLIENT=better-sqlite3', ['DB_CLIENT=pg'], 'safe'],
  ['REDIS_URL=redis://db.invalid', [], 'closed'],
  ['REDIS_URL=redis://db.invalid', ['REDIS_URL=keep'], 'safe'],
  ['REDIS_URL=redis://db.invalid', ['6379=keep'], 'safe'],
  // A rule names no host, so one `keep` opens the port for both.
  ['REDIS_URL=redis://db.invalid\nQUEUE=redis://localhost', ['QUEUE=keep'], 'refused'],
  [`DATABASE_URL=${url}\nVECTOR_DB_HOST=/var/run/postgresql`, [], 'refused'],
  ['REDIS_URL=unix:///run/redis', [], 'refused'],
  ['QUEUE=redis+socket:///run/redis', [], 'refused'],
  ['REDIS_HOST=/run/redis', [], 'refused'],
  [`DATABASE_URL=${url}\nGEOIP_DB_URL=/var/lib/geo.mmdb`, [], 'closed'],
  [
    'POSTGRES_PORT_HOST=15433\nFIREBASE_DATABASE_URL=https://a.invalid\nSSH_AUTH_SOCK=/run/a.sock',
    [],
    'safe',
  ],
  ['DB=acme-mysql.internal', [], 'safe'],
  ['VECTOR_DB_TYPE=elasticsearch', [], 'safe'],
] as const)('the variables %j, with the entries %j, are %s', ([text, entries, verdict]) => {
  expect(judge('true', { '.env': text }, { env: entries.map(parseNamedUrl) })).toBe(verdict);
});
