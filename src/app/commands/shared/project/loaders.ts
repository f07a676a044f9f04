/**
 * Most loaders of `.env` leave a variable alone that is already set. Some replace it, so `env-cmd typeorm migration:run` migrates
 * the user's own database whatever replab sets. This file has the table of those, which `init` and the check `wrong-database` share.
 */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readMakefile } from './makefile.ts';
import { locate } from './project-paths.ts';
import { listValues, readManifest, runsScripts, type Step } from './scripts.ts';

/** A use of a loader that lets its files win over the environment. */
export interface Loader {
  /** It completes "A command uses …". */
  readonly title: string;
  /** An imperative clause that says how to let the environment win. */
  readonly advice: string;
  /** The paths that it loads, or seems to load; null if the command does not show them. */
  readonly files: readonly string[] | null;
  /** The command names these files, and they exist. Otherwise the loader may take another, as by a setting of its own. */
  readonly areFilesKnown: boolean;
  /**
   * `certain`: the file wins. `possible`: a safe command looks the same. `main-step`: the file wins in the user's program, but
   * this form is so common in builds that only the address of another server in the file proves harm.
   */
  readonly certainty: 'certain' | 'possible' | 'main-step';
}

/** A step, split at the word that selects a row of `loaders`. */
interface Call {
  readonly step: Step;
  readonly word: string;
  /** The words before it, such as `npx`, and after it. */
  readonly before: readonly string[];
  readonly args: readonly string[];
  /** The environment, with what the command assigns for this step. */
  readonly variables: Readonly<Record<string, string | undefined>>;
}

/** A row returns null for a call that is safe. */
interface Reading extends Pick<Loader, 'title' | 'advice'> {
  /** Relative to the step. Empty if the command names none, so that the loader takes `.env`. */
  readonly files: Loader['files'];
  readonly certainty?: Loader['certainty'];
}

/** Each row has a pattern for the name of a program, or for a whole assignment. */
const loaders: readonly (readonly [RegExp, (call: Call) => Reading | null])[] = [
  [/^env-cmd(?:\.js|@.*)?$/, readEnvCmd],
  [/^(?:dotenv(?:x|-cli)?|dx)(?:@.*)?$/, readDotenv],
  [/^dotenv_(?:config_)?override=/i, readOverrideVariable],
  [/^(?:foreman|honcho)$/, readProcfileRunner],
  [/^pipenv$/, readPipenv],
  [/^(?:source|\.)$/, readSource],
  [/^(?:export|env|eval)$/, readSubstitution],
  [/^g?make$/, readMake],
];

export function findLoaders(steps: readonly Step[]): readonly Loader[] {
  const inherited = listAssigned(steps.filter((step) => step.words[0] === 'export' || runsScripts(step)));
  const found: Loader[] = [];
  for (const step of steps) {
    const variables = { ...process.env, ...inherited, ...listAssigned([step]) };
    for (const [at, word] of step.words.entries()) {
      const [before, args] = [step.words.slice(0, at), step.words.slice(at + 1)];
      const read = loaders.find(([pattern]) => pattern.test(word.includes('=') ? word : basename(word)))?.[1];
      const isInstalling = before.includes('install') || before.includes('add');
      const reading = isInstalling ? null : read?.({ step, word, before, args, variables });
      if (reading && reading.files?.join() !== '/dev/null') found.push(toLoader(reading, step));
    }
  }
  return found;
}

function listAssigned(steps: readonly Step[]): Call['variables'] {
  const assignments = steps.flatMap(({ words }) => words.filter((word) => /^\w+=/.test(word)));
  return Object.fromEntries(assignments.map((word) => word.split('=', 2) as [string, string]));
}

function toLoader({ files: named, certainty = 'certain', ...texts }: Reading, step: Step): Loader {
  const isShown = named !== null && !named.some((file) => /[$~*]/.test(file)) && existsSync(step.directory);
  const files = isShown
    ? (named.length > 0 ? named : ['.env']).map((file) => locate(step.directory, file))
    : null;
  // The script of another package may only build the front end.
  const needsMain = certainty === 'main-step' || step.script?.isOfOtherPackage === true;
  const isUnsure = files === null || step.isConditional || (needsMain && !step.isMain);
  return {
    ...texts,
    files,
    areFilesKnown: isShown && named.length > 0 && files!.every((path) => existsSync(path)),
    certainty: isUnsure ? 'possible' : certainty,
  };
}

function readEnvCmd({ args }: Call): Reading | null {
  const options = listOwnOptions(args);
  if (options.includes('--no-override')) return null;
  // With -e it reads JSON or JavaScript, and with --fallback more than the named file.
  const isOther = options.some((word) => /^(?:-e|--environments|--fallback)$/.test(word));
  const files = listFiles(options, '-f', '--file');
  const isReadable = !isOther && !files.some((file) => /\.(?:json|[cm]?js)$/.test(file));
  return {
    title: 'env-cmd',
    files: isReadable ? files : null,
    advice: 'give env-cmd the option --no-override',
  };
}

/**
 * Five programs have this name. The safe ones, and dotenvx with its short name dx, override only with an option.
 *
 *     dotenv run      python-dotenv overrides, unless it has --no-override; npm's dotenv is safe
 *     dotenv COMMAND  Python's dotenv-cli overrides; npm's dotenv-cli and Ruby's dotenv are safe
 */
function readDotenv({ step, word, before, args }: Call): Reading | null {
  const options = listOwnOptions(args);
  if (options.includes('--no-override')) return null;
  const files = listFiles(options, '-f', '--file', '-e', '--env-file', '--dotenv').filter(
    (file) => !/^true$|=/.test(file),
  );
  const flag = options
    .map((one) => one.split('=')[0]!)
    .find((one) => ['-o', '--override', '--overload', '--overwrite'].includes(one));
  if (flag !== undefined) {
    const certainty = flag === '--overwrite' ? 'main-step' : 'certain';
    return { title: `\`dotenv ${flag}\``, files, advice: `leave out ${flag}`, certainty };
  }

  const hasRunner = before.some((one) => ['npx', 'npm', 'pnpm', 'yarn', 'bunx', 'bundle'].includes(one));
  if (basename(word) !== 'dotenv' || word.includes('node_modules') || hasRunner) return null;

  if (options.includes('run')) {
    // Only a script finds the programs of its packages.
    const hasPackage = dependsOnDotenv(step);
    if (hasPackage && step.script !== null) return null;
    const advice = "if it is python-dotenv's, use `dotenv run --no-override`";
    return { title: '`dotenv run`', files, advice, certainty: hasPackage ? 'possible' : 'certain' };
  }
  const isProgram = before.every((one) => one.includes('=') || ['uv', 'poetry', 'run'].includes(one));
  if (step.script !== null || !isProgram || existsSync(join(step.directory, 'Gemfile'))) return null;
  const advice = "if it is Python's dotenv-cli, run the command without it";
  return { title: 'dotenv', files, advice, certainty: 'possible' };
}

/**
 * Only npm's dotenv has these switches; dotenvx and dotenv-cli ignore them. What overrides depends on its version:
 *
 *                                                version 17   version 18
 *     DOTENV_CONFIG_OVERRIDE=true                yes          yes
 *     DOTENV_CONFIG_OVERRIDE=false               yes          no
 *     DOTENV_OVERRIDE=true                       no           yes
 *     DOTENV_OVERRIDE=false                      no           no
 *     the argument dotenv_config_override=true   yes          no
 */
function readOverrideVariable({ step, word, variables }: Call): Reading | null {
  const [name = '', value = ''] = word.split('=');
  const isOff = /^(?:false|0|no|off|)$/i.test(value);
  if (isOff && name === 'DOTENV_OVERRIDE') return null;

  const path = variables['DOTENV_PATH'] ?? variables['DOTENV_CONFIG_PATH'] ?? variables['dotenv_config_path'];
  const reading = { title: name, files: path?.split(',') ?? [], advice: `leave out ${name}` };
  const usesDotenv = step.words.includes('dotenv/config') || dependsOnDotenv(step);
  if (isOff || !usesDotenv || name === 'dotenv_config_override') return { ...reading, certainty: 'possible' };
  return { ...reading, certainty: name === 'DOTENV_OVERRIDE' ? 'main-step' : 'certain' };
}

function dependsOnDotenv({ script, directory }: Step): boolean {
  return (script?.manifest ?? readManifest(directory)).packages.has('dotenv');
}

function readProcfileRunner({ word, args }: Call): Reading | null {
  if (!args.includes('run') && !args.includes('start')) return null;
  // The words after `start` name processes, and no command with options of its own.
  const files = listFiles(args.includes('run') ? listOwnOptions(args) : args, '-e', '--env');
  return { title: basename(word), files, advice: `give ${basename(word)} \`-e /dev/null\`` };
}

function readPipenv({ args, variables }: Call): Reading | null {
  if (!args.includes('run') || /^(?:1|true|yes|on)$/i.test(variables['PIPENV_DONT_LOAD_ENV'] ?? ''))
    return null;
  return { title: '`pipenv run`', files: [], advice: 'put PIPENV_DONT_LOAD_ENV=1 before the command' };
}

/** Only `.env` files count, because any other file is a script that may keep the environment. */
function readSource({ step, before, args }: Call): Reading | null {
  const file = args.find(isEnvFile);
  if (before.length !== step.programAt || file === undefined) return null;
  const files = args[0] === '$(' ? null : [file];
  return { title: `\`source ${basename(file)}\``, files, advice: 'run the command without that' };
}

/** `export $(cat .env | xargs)`. */
function readSubstitution({ word, args }: Call): Reading | null {
  const files = args.filter(isEnvFile);
  if (args[0] !== '$(' || files.length === 0) return null;
  // A grep that does not just drop the comments may drop the address.
  const isFiltered = args.includes('grep') && !args.some((one) => one.includes('#'));
  const advice = 'run the command without that';
  return { title: `\`${word} $(…)\``, files, advice, certainty: isFiltered ? 'possible' : 'certain' };
}

function readMake({ step, variables }: Call): Reading | null {
  const makefile = readMakefile(step, variables);
  if (makefile === null || makefile.envFiles?.length === 0) return null;
  const { path, envFiles: files, isConditional } = makefile;
  const certainty = isConditional ? 'possible' : 'main-step';
  return { title: `the \`include\` in ${path}`, files, advice: 'run `make -e`', certainty };
}

/** The words before `--`, or else up to the command that the loader starts. The word after an option may be its value. */
function listOwnOptions(args: readonly string[]): readonly string[] {
  const isCommand = (word: string, at: number): boolean =>
    word !== 'run' && !word.startsWith('-') && !args[at - 1]?.startsWith('-');
  const end = args.includes('--') ? args.indexOf('--') : args.findIndex(isCommand);
  return end < 0 ? args : args.slice(0, end);
}

function listFiles(options: readonly string[], ...flags: readonly string[]): readonly string[] {
  return listValues(options, ...flags).flatMap((value) => value.split(','));
}

/** `.env`, `.env.test` or `app.env`, but not `.env/bin/activate`. */
function isEnvFile(path: string): boolean {
  return /\.env\b/.test(basename(path));
}
