import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { root } from '../../support/root.ts';
import { answersName, documentsOf, wordsOf, type Answer } from './answers.ts';
import { hideFolders, pack } from './archive.ts';
import { recipes, type Recipe } from './recipes.ts';

/** Lets a built release store the data of each recipe, packs them, and notes what the release answers about them. */
export async function makeStoredData(builtCheckout: string, releaseFolder: string): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'replab-'));
  const run = async ({ name }: Recipe, line: string): Promise<string> => {
    const dir = join(work, name);
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    const env = { XDG_STATE_HOME: dir, PATH: `${join(builtCheckout, 'bin')}:${process.env['PATH']}` };
    const words = wordsOf(line, name, dir);
    return (await execa(join(builtCheckout, 'bin/replab'), words, { cwd: dir, env, input: '' })).stdout;
  };
  const made: Recipe[] = [];
  const down = async (recipe: Recipe, flags = ''): Promise<void> => {
    if (recipe.make[0]!.startsWith('up')) await run(recipe, `down -c ${recipe.name} ${flags}`);
  };
  try {
    for (const recipe of recipes) {
      made.push(recipe);
      const dir = prepareFolder(join(work, recipe.name), recipe);
      for (const [line, file] of recipe.make.map((one) => one.split(' > '))) {
        const output = await run(recipe, line!);
        if (file !== undefined) writeFileSync(file.replace('$DIR', dir), `${output}\n`);
      }
      await down(recipe, '--keep');
    }
    // The release answers about the original, so the test also shows that the changed paths do no harm.
    const copy = mkdtempSync(join(work, 'copy-'));
    await execa('cp', ['-Rp', ...made.map(({ name }) => name), copy], { cwd: work });
    hideFolders(copy, [work, builtCheckout, homedir()]);
    await pack(releaseFolder, made, copy);
    const answers: Record<string, Answer[]> = {};
    for (const recipe of made) {
      for (const [line, fields] of recipe.ask) {
        const all = documentsOf(await run(recipe, `${line} --json`));
        const documents = fields === undefined ? undefined : all.map((one) => pick(one, fields.split(' ')));
        (answers[recipe.name] ??= []).push({ line, ...(documents && { documents }) });
      }
      await down(recipe);
    }
    writeFileSync(join(releaseFolder, answersName), JSON.stringify(answers));
    await execa('oxfmt', [join(releaseFolder, answersName)], { cwd: root, preferLocal: true });
  } finally {
    await Promise.allSettled(made.map((recipe) => down(recipe)));
    rmSync(work, { recursive: true, force: true });
  }
}

function prepareFolder(dir: string, { make, files = {} }: Recipe): string {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
  if (make.some((line) => line.startsWith('lab '))) {
    copyFileSync(join(root, 'test/example-course/labs/behind.md'), join(dir, 'behind.md'));
    writeFileSync(join(dir, 'typed.txt'), 'b\nisolate n2\nput a 1\nput b 2\ndone\n');
  }
  return dir;
}

/** Keeps the fields at these dotted paths, which pass through lists. */
function pick(value: unknown, paths: readonly string[]): unknown {
  if (Array.isArray(value)) return value.map((item) => pick(item, paths));
  const kept = Object.entries(value as object).flatMap(([name, field]): [string, unknown][] => {
    if (paths.includes(name)) return [[name, field]];
    const inner = paths
      .filter((path) => path.startsWith(`${name}.`))
      .map((path) => path.slice(name.length + 1));
    return inner.length === 0 ? [] : [[name, pick(field, inner)]];
  });
  if (kept.length === 0) throw new Error(`${JSON.stringify(value)} has none of ${paths.join(', ')}`);
  return Object.fromEntries(kept);
}
