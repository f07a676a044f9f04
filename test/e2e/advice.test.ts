// @module-tag full
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { errorTable, type ErrorCode } from '../../src/cluster/control/errors/error-table.ts';
import { describeErrorCode } from '../../src/cluster/control/errors/errors.ts';
import { longLimit } from '../support/limits.ts';
import { until } from '../support/until.ts';
import { advice } from './advice/advice.ts';
import { newUser, type User, type SaidWithCode } from './advice/user.ts';
import type { Recipe } from './advice/recipe.ts';
import { waysOut } from './advice/ways-out.ts';
import { takeDown } from './replab.ts';
import { listModesWith } from '../../src/app/cli/mode-help.ts';
import { modeNames } from '../../src/replication/modes.ts';
import { commands } from '../../src/app/main/commands.ts';

/**
 * Every error says how to get out of it. Here each situation is created for real, the fix is taken from what is
 * printed, as a reader would, each way out that it offers is gone, and what did not work works then.
 */
const codes = Object.keys(errorTable) as ErrorCode[];
const cases = codes.flatMap((code) => {
  const entry = advice[code];
  return 'forPeople' in entry || 'notMade' in entry ? [] : entry.map((recipe) => ({ code, recipe }));
});

test('an error without a recipe has nothing to run in its fix, or is one of few', () => {
  const runnable = codes.filter((code) => {
    // A page of help is for people.
    const lines = describeErrorCode(code).fix.match(/`replab (?!help )[^`]*`/g) ?? [];
    return 'forPeople' in advice[code] && lines.some((line) => !/\b[A-Z]{2,}\b/.test(line));
  });
  expect(runnable).toEqual([]);
  // Write a recipe instead: this number only goes down.
  expect(codes.filter((code) => 'notMade' in advice[code]).length).toBeLessThanOrEqual(13);
});

test('on one cluster', async () => {
  const user = newUser();
  await user.shell.ok('up', '-q');
  const chosen = cases.filter(({ recipe }) => recipe.up === undefined);
  expect(await tryAll(user, chosen, () => user.ok('reset -c c1'))).toBe('');
});

test('where clusters come and go', async () => {
  const user = newUser();
  const list = async () =>
    (await user.shell.json<Listed>('ls')).clusters.map(({ name, state, spec }) => ({ name, state, spec }));
  let last: unknown = null;
  const renew = async ({ up }: Recipe): Promise<void> => {
    const clusters = await list();
    // A `reset` is enough if the last recipe began with the same cluster, and has left it up with the same nodes.
    if (up !== null && isDeepStrictEqual(last, { up, clusters })) return void (await user.ok('reset'));
    await takeDown(user.shell);
    if (up !== null) await user.ok(`up -q ${up}`);
    last = { up, clusters: await list() };
  };
  const own = cases.filter(({ recipe }) => recipe.up !== undefined);
  const chosen = [...Map.groupBy(own, ({ recipe }) => recipe.up).values()].flat();
  expect(await tryAll(user, chosen, renew)).toBe('');
});

const modeLines = [
  'log',
  'lost',
  'sink json:a',
  'sql .tables',
  'skip n2',
  'checkpoint',
  'incr i',
  'cas c 1 --absent',
  'edit e add a',
  'hints',
  'repair',
  'conflicts',
  'offline n1',
  'online n1',
  'topology',
  'home',
  'ring x',
  'promote n1',
  'switchover',
  'failover',
  'node rm n2',
];

test.for(modeNames)('%s refuses exactly the commands that help marks with other modes', async (mode) => {
  const user = newUser();
  await user.ok(`up -q --mode ${mode} --regions eu:n1,n2`);
  const refused: string[] = [];
  for (const line of modeLines) if ((await user.say(line)).code === 'unsupported') refused.push(line);
  const lacking: string[] = [];
  for (const line of modeLines) {
    const { needs } = await commands[line.split(' ')[0]!]!.load();
    if (listModesWith(needs)?.includes(mode) === false) lacking.push(line);
  }
  expect(refused).toEqual(lacking);
});

interface Listed {
  readonly clusters: readonly { readonly name: string; readonly state: string; readonly spec: unknown }[];
}

/** Makes the cluster that a recipe begins with. */
type Renew = (recipe: Recipe) => Promise<unknown>;

/** Answers what did not help; nothing when all did. */
async function tryAll(user: User, chosen: typeof cases, renew: Renew): Promise<string> {
  const failures: string[] = [];
  for (const { code, recipe } of chosen) {
    failures.push(...(await failuresOf(user, code, recipe, renew)));
  }
  return failures.join('\n');
}

/** Goes each way out, from the same situation. */
async function failuresOf(
  user: User,
  code: ErrorCode,
  recipe: Recipe,
  renew: Renew,
): Promise<readonly string[]> {
  const failures: string[] = [];
  const { line, then = [] } = recipe;
  // The `--timeout` of `line` is meant to expire only before the fix.
  const patientLine = line.replace(/--timeout \S+/, `--timeout ${longLimit}`);
  for (let i = 0, ways = 1; i < ways; i += 1) {
    // A way that only shows something leaves all as it was.
    const again = i === 0 || recipe.during !== undefined ? null : await user.say(line);
    if (again?.code !== code) await renew(recipe);
    const said = again?.code === code ? again : await show(user, recipe);
    const shown = `${code}: replab ${line}\n${said.stderr}`;
    if (said.code !== code) return [`${shown}(exit ${said.exit}, ${said.code})`];
    const offered = waysOut(/^ {2}fix: (.*)$/m.exec(said.stderr)?.[1] ?? '', line);
    ways = offered.length;
    const way = offered[i];
    if (way === undefined) return [`${shown}(nothing in its fix can be run)`];
    const after = then[i] ?? (way.corrects ? [] : patientLine);
    for (const step of [...way.steps, after].flat()) {
      const gone = await user.say(step);
      // A history that proves nothing (2) was checked all the same.
      if (gone.exit === 0 || (gone.exit === 2 && step.startsWith('check'))) continue;
      failures.push(`${shown}then: replab ${step}\n${gone.stderr}(exit ${gone.exit})`);
      break;
    }
  }
  return failures;
}

async function show(user: User, recipe: Recipe): Promise<SaidWithCode> {
  const { before = [], line, during, afterError = [] } = recipe;
  if (typeof before === 'function') await before(user);
  else for (const one of before) await user.ok(one);
  const ended = new AbortController();
  const saying = user.say(line, ended.signal);
  if (during !== undefined) {
    await until('the write to wait', async () => {
      const { nodes } = JSON.parse(await user.ok('status --json')) as Snapshot;
      return nodes.some(({ pending }) => (pending ?? 0) > 0);
    });
    if (typeof during === 'string') ended.abort(during);
    else for (const one of during) await user.ok(one);
  }
  const said = await saying;
  for (const one of afterError) await user.ok(one);
  return said;
}
