/**
 * Finds the steps of a command that override replab's variables. Most loaders of `.env` leave a variable alone that is already
 * set. Some replace it, so `env-cmd typeorm migration:run` migrates the user's own database whatever replab sets. So does
 * `DATABASE_URL=postgres://localhost:5432/test jest`. `init` and the check `wrong-database` both ask this file.
 */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { ProjectVariable } from './env-files.ts';
import { readMakefile } from './makefile.ts';
import { locate } from './project-paths.ts';
import { listValues, type Step } from './scripts.ts';

/** A use of a loader that lets its files win over the environment. */
export interface Loader {
  /** It completes "A command uses …". */
  readonly title: string;
  /** The paths that it loads; null if the command does not show them. */
  readonly files: readonly string[] | null;
  /** An imperative clause that says how to let the environment win. */
  readonly advice: string;
  /** False if the command looks the same with a loader that is safe. */
  readonly isCertain: boolean;
}

/** `NAME=VALUE` in a step. */
export interface Assignment extends ProjectVariable {
  /** The main step gets it. */
  readonly reachesMain: boolean;
}

/** A step, split at the word that selects a row of `loaders`. */
interface Call {
  readonly step: Step;
  readonly word: string;
  /** The words before it, such as `npx`, and after it. */
  readonly before: readonly string[];
  readonly args: readonly string[];
}

/** The files are relative to the step. Null: this call is safe. */
type Reading = (Omit<Loader, 'isCertain'> & { readonly isCertain?: boolean }) | null;

/** Each row has a pattern for the name of a program, or for a whole assignment. */
const loaders: readonly (readonly [RegExp, (call: Call) => Reading])[] = [
  [/^env-cmd(?:\.js|@.*)?$/, readEnvCmd],
  [/^dotenv(?:x|-cli)?(?:@.*)?$/, readDotenv],
  [/^dotenv_(?:config_override=|override=(?:true|1)$)/i, readOverrideVariable],
  [/^(?:foreman|honcho)$/, readProcfileRunner],
  [/^pipenv$/, readPipenv],
  [/^(?:source|\.)$/, readSource],
  [/^(?:export|env|eval)$/, readSubstitution],
  [/^g?make$/, readMake],
];

/** A real step has a loader near its start, so this bounds only the time for an absurd one. */
const maxWords = 100;

export function findLoaders(steps: readonly Step[]): readonly Loader[] {
  const found: Loader[] = [];
  for (const step of steps) {
    const words = step.words.slice(0, maxWords);
    for (const [at, word] of words.entries()) {
      const read = loaders.find(([pattern]) => pattern.test(word.includes('=') ? word : basename(word)))?.[1];
      const loader = read?.({ step, word, before: words.slice(0, at), args: words.slice(at + 1) });
      if (!loader) continue;
      const files = locateFiles(loader.files, step.directory);
      if (files?.length !== 0) found.push({ isCertain: true, ...loader, files });
    }
  }
  return found;
}

/** The assignments with a fixed value. One that refers to a variable may take the cluster's address from it. */
export function findAssignments(steps: readonly Step[]): readonly Assignment[] {
  const withMain = new Set(steps.filter(({ isMain }) => isMain).map(({ script }) => script));
  const found: Assignment[] = [];
  for (const { words, directory, script, isMain } of steps) {
    const source =
      script === null
        ? 'the command'
        : `the script ${script.name} of ${join(script.manifest.directory, 'package.json')}`;
    const reachesMain = isMain || (words[0] === 'export' && withMain.has(script));
    for (const word of words) {
      const [, name, value] = /^([A-Za-z_]\w{0,200})=([^$]+)$/.exec(word) ?? [];
      if (name !== undefined) found.push({ name, value: value!, source, reachesMain });
    }

    // A target may not use such a variable.
    const makefile = /^g?make$/.test(words[0]!) ? readMakefile(words.slice(1), directory) : null;
    for (const variable of makefile?.variables ?? []) found.push({ ...variable, reachesMain: false });
  }
  return found;
}

function readEnvCmd({ args }: Call): Reading {
  const options = listOwnOptions(args);
  if (options.includes('--no-override')) return null;
  // With -e it reads JSON or JavaScript, and with --fallback more than the named file.
  const isOther = options.some((word) => /^(?:-e|--environments|--fallback)$|\.(?:json|[cm]?js)$/.test(word));
  const files = isOther ? null : listFiles(options, '-f', '--file');
  return { title: 'env-cmd', files, advice: 'give env-cmd the option --no-override' };
}

/**
 * Five programs have this name:
 *
 *     dotenv run      python-dotenv overrides, unless it has --no-override; npm's dotenv does not
 *     dotenv COMMAND  Python's dotenv-cli overrides; npm's dotenv-cli and Ruby's dotenv do not
 *
 * Those that do not have an option for it, as has dotenvx.
 */
function readDotenv({ step, word, before, args }: Call): Reading {
  const options = listOwnOptions(args);
  const files = listFiles(options, '-f', '--file', '-e', '--env-file', '--dotenv');
  const flag = options.find((one) => ['-o', '--override', '--overload', '--overwrite'].includes(one));
  if (flag !== undefined) return { title: `\`dotenv ${flag}\``, files, advice: `leave out ${flag}` };

  const hasRunner = before.some((one) => ['npx', 'npm', 'pnpm', 'yarn', 'bunx', 'bundle'].includes(one));
  const isOfNpmOrRuby = basename(word) !== 'dotenv' || word.includes('node_modules') || hasRunner;
  if (isOfNpmOrRuby || options.includes('--no-override')) return null;

  if (options.includes('run')) {
    if (step.script?.manifest.packages.has('dotenv') === true) return null;
    return { title: "python-dotenv's `dotenv run`", files, advice: 'use `dotenv run --no-override`' };
  }
  const isProgram = before.every((one) => one.includes('=') || ['uv', 'poetry', 'run'].includes(one));
  if (step.script !== null || !isProgram || existsSync(join(step.directory, 'Gemfile'))) return null;
  const advice = "if it is Python's dotenv-cli, run the command without it";
  return { title: 'dotenv', files, advice, isCertain: false };
}

/** npm's dotenv takes its options from the environment, or from the arguments of `node -r dotenv/config`. */
function readOverrideVariable({ step, word }: Call): Reading {
  const name = word.split('=')[0]!;
  const path = step.words.find((one) => /^dotenv_(?:config_)?path=/i.test(one))?.split('=')[1];
  return { title: name, files: (path ?? '.env').split(','), advice: `leave out ${name}` };
}

function readProcfileRunner({ word, args }: Call): Reading {
  // The words after `start` name processes, and no command with options of its own.
  const options = args[0] === 'start' ? args : listOwnOptions(args);
  if (!options.includes('run') && !options.includes('start')) return null;
  const title = basename(word);
  return { title, files: listFiles(options, '-e', '--env'), advice: `give ${title} \`-e /dev/null\`` };
}

function readPipenv({ before, args }: Call): Reading {
  const variable = 'PIPENV_DONT_LOAD_ENV';
  if (args[0] !== 'run' || process.env[variable] || before.includes(`${variable}=1`)) return null;
  return { title: '`pipenv run`', files: null, advice: `put ${variable}=1 before the command` };
}

/** Only `.env` files count, because any other file is a script that may keep the environment. */
function readSource({ before, args: [file = ''] }: Call): Reading {
  const isProgram = /^(?:|-\w*c|then|do|else|\{)$/.test(before.at(-1) ?? '');
  if (!isProgram || !isEnvFile(file)) return null;
  return { title: `\`source ${basename(file)}\``, files: [file], advice: 'run the command without that' };
}

/** `export $(cat .env | xargs)`. */
function readSubstitution({ word, args }: Call): Reading {
  const files = args[0] === '$(' ? args.filter(isEnvFile) : [];
  return { title: `\`${word} $(…)\``, files, advice: 'run the command without that' };
}

function readMake({ step, args }: Call): Reading {
  const makefile = readMakefile(args, step.directory);
  if (makefile === null) return null;
  const { path, included, isConditional } = makefile;
  const isCertain = step.isMain && !isConditional;
  const files = included.filter(isEnvFile);
  return { title: `the \`include\` in ${path}`, files, advice: 'run `make -e`', isCertain };
}

/** The words up to the command that the loader starts. An option may have a value, so one plain word after it stays. */
function listOwnOptions(args: readonly string[]): readonly string[] {
  const takesValue = /^(?:-[cefmpv]|--(?:file|env|env-file|environments|dotenv|port|procfile|formation))$/;
  const end = args.findIndex((word, at) => {
    const isOption = word.startsWith('-') || takesValue.test(args[at - 1] ?? '');
    return word === '--' || (!isOption && word !== 'run' && word !== 'start');
  });
  return end < 0 ? args : args.slice(0, end);
}

function listFiles(options: readonly string[], ...flags: readonly string[]): readonly string[] {
  const named = listValues(options, ...flags).flatMap((value) => value.split(','));
  return named.length > 0 ? named : ['.env'];
}

/** `.env`, `.env.test` or `app.env`, but not `.env/bin/activate`. */
function isEnvFile(path: string): boolean {
  return /\.env\b/.test(basename(path));
}

/** Null if a path depends on a variable, or on a directory that does not exist yet. */
function locateFiles(files: Loader['files'], directory: string): Loader['files'] {
  const named = files?.filter((file) => file !== '/dev/null');
  if (named?.length === 0) return [];
  if (named === undefined || named.some((file) => /[$~*]/.test(file)) || !existsSync(directory)) return null;
  return named.map((file) => locate(directory, file));
}
