/**
 * Lists the simple commands that a shell command runs, also through the scripts of package.json. With
 * `"pretest": "cd db && env-cmd knex migrate:up"` and `"test": "jest"`, `npm test` has these steps:
 *
 *     npm test                  in .
 *     env-cmd knex migrate:up   in db
 *     jest                      in .     the main step
 *
 * This is no parser of the shell. It drops quotes, so that it also sees the commands in `sh -c "…"`.
 */
import { existsSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { readUserFile } from '../../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../../lib/input-limits.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import { listDirectoriesUpToRoot, locate } from './project-paths.ts';

/** The parts of a package.json that replab reads. */
export interface Manifest {
  readonly directory: string;
  readonly scripts: ReadonlyMap<string, string>;
  /** The names of its dependencies, also those for development. */
  readonly packages: ReadonlySet<string>;
}

export interface Step {
  /** Words that only lead to a command, such as `then` and `sh -c`, are dropped. */
  readonly words: readonly string[];
  /** The index of its program. The words before that set variables, as `cross-env A=1` does. */
  readonly programAt: number;
  /** Where it runs, after each `cd` before it. */
  readonly directory: string;
  /** The script that has it; null for the command itself. */
  readonly script: {
    readonly name: string;
    readonly manifest: Manifest;
    readonly isOfOtherPackage: boolean;
  } | null;
  /**
   * It is surely the user's program: the only step of the command, or of the script that such a step names. An `export` before it
   * counts as a part of it. Of several steps, any may only build or lint.
   */
  readonly isMain: boolean;
  /** Its line tests whether a variable is set, as in `[ -n "$DATABASE_URL" ] || . ./.env`. */
  readonly isConditional: boolean;
}

/** Only an absurd command has more. They bound the time, because each step may read a file. */
const maxSteps = 200;
const maxWords = 100;

export function parseManifest(text: string, directory: string): Manifest {
  const json = tryOr(() => JSON.parse(text || '{}') as Record<string, object | undefined> | null, null);
  if (json === null) throw new Error('It is not valid JSON');
  const scripts = Object.entries(json['scripts'] ?? {}).filter(([, script]) => typeof script === 'string');
  const packages = Object.keys({ ...json['dependencies'], ...json['devDependencies'] });
  return { directory, scripts: new Map(scripts), packages: new Set(packages) };
}

/** A file that is missing or invalid has no scripts. */
export function readManifest(directory: string): Manifest {
  const read = (): string => readUserFile(join(directory, 'package.json'), inputLimits.project);
  return tryOr(() => parseManifest(read(), directory), parseManifest('', directory));
}

/** Each script is listed once, so a cycle ends. */
export function listSteps(command: string, directory: string): readonly Step[] {
  const steps = splitSteps(command, { directory, script: null, isMain: true });
  const manifests = new Map<string, Manifest>();
  const seen = new Set<string>();

  // The loop also visits the steps that it appends.
  for (const step of steps) {
    const calls = listRunnerCalls(step);
    for (const { args, directory: home, selectsWorkspace } of calls) {
      const manifest = manifests.getOrInsertComputed(home, readManifest);

      const names = listScriptNames(args, manifest);
      // In `pnpm prisma migrate`, the word migrate is an argument, even if a script has that name.
      const first = args.find((word) => !/^(?:-|run$|run-script$)/.test(word));
      const runsOneScript =
        calls.length === 1 && names.length === 1 && names[0] === first && !selectsWorkspace;
      for (const name of names.flatMap((one) => [`pre${one}`, one, `post${one}`])) {
        if (steps.length >= maxSteps) return steps;
        const line = seen.has(join(home, name)) ? '' : (manifest.scripts.get(name) ?? '');
        seen.add(join(home, name));
        const isMain = step.isMain && runsOneScript && name === names[0];
        const script = { name, manifest, isOfOtherPackage: relative(directory, home) !== '' };
        steps.push(...splitSteps(line, { directory: home, script, isMain }));
      }
    }
  }
  return steps;
}

/** The place of a step. It completes "in …". */
export function describeSource({ script }: Step): string {
  if (script === null) return 'the command';
  return `the script ${script.name} of ${join(script.manifest.directory, 'package.json')}`;
}

/** Whether the step may start a script, which then inherits its variables. */
export function runsScripts({ words }: Step): boolean {
  return words.some((word) => runner.test(basename(word)));
}

/** The values in `-f A` and `--file=B`. */
export function listValues(words: readonly string[], ...flags: readonly string[]): readonly string[] {
  const split = words.flatMap((word) => (word.startsWith('--') ? word.split('=') : word));
  return split.filter((_, at) => flags.includes(split[at - 1] ?? ''));
}

/** The steps of one line, without the scripts that they run. */
function splitSteps(line: string, start: Pick<Step, 'directory' | 'script' | 'isMain'>): Step[] {
  // A command substitution stays in its step, as in `export $(cat .env | xargs)`.
  const substitution = /\$\((?:[^()]|\([^()]*\))*\)|`[^`]*`/g;
  const joined = line
    .replaceAll(/(?:^|\s)#.*|\\\n/g, ' ')
    .replaceAll(substitution, (inner) => ` $( ${inner.replaceAll(/[$()`&;|\n]/g, ' ')} `);
  // `2>&1` and the `&` between two parameters of a URL end no command.
  const commands = joined.split(/&&|&(?![\w-])|[;|\n]/, maxSteps);

  const found: Pick<Step, 'words' | 'programAt' | 'directory'>[] = [];
  let { directory } = start;
  for (const command of commands) {
    const words = splitWords(command);
    const programAt = words.findIndex((word) => !/^(?:\w+=.*|env|cross-env(?:-shell)?)$/.test(word));
    const path = words.slice(programAt + 1).join(' ');
    if (words[programAt] === 'cd') directory = path === '-' ? start.directory : locate(directory, path);
    else if (words.length > 0) found.push({ words, programAt, directory });
    // A `cd` ends with its subshell.
    if (command.trimEnd().endsWith(')')) directory = start.directory;
  }

  const isConditional = /(?:\[|\btest) +-[nz] /.test(line);
  const programs = found.filter(({ words }) => words[0] !== 'export');
  const isMain = start.isMain && programs.length === 1 && !isConditional;
  return found.map((step) => ({ ...step, script: start.script, isMain, isConditional }));
}

const leadingWord = /^(?:if|then|else|do|exec|time|[!{])$/;
/** `sh -c` or `bash -euo pipefail -c`. */
const shellCall = /(?<!\S)(?:[\w/]{0,30}\/)?(?:ba|z)?sh(?: +(?:-\w+|pipefail)){0,4} +-[a-z]*c /;

function splitWords(command: string): readonly string[] {
  const unquoted = command.replaceAll(/["']/g, '').replace(shellCall, '');
  const words: readonly string[] = unquoted.match(/\$\(|[^\s()<>]+/g) ?? [];
  const first = words.findIndex((word) => !leadingWord.test(word));
  return first < 0 ? [] : words.slice(first, first + maxWords);
}

interface RunnerCall {
  /** The words after `npm`, and before `--`. */
  readonly args: readonly string[];
  /** That of its package.json. */
  readonly directory: string;
  /** It runs the script of another package, which replab does not look for. */
  readonly selectsWorkspace: boolean;
}

/** `--run` is that of `node --run test`. */
const runner = /^(?:npm|pnpm|yarn|bun|run-[sp]|npm-run-all|--run)(?:[:@]|$)/;

/** A step has several in `concurrently "npm run a" "npm run b"`. */
function listRunnerCalls({ words, directory }: Step): readonly RunnerCall[] {
  const calls: RunnerCall[] = [];
  for (const [at, word] of words.entries()) {
    // `bun test` is a test runner, and no script.
    const rest = words.slice(at + 1);
    if (!runner.test(basename(word)) || ['exec', 'dlx', word === 'bun' && 'test'].includes(rest[0] ?? ''))
      continue;
    const end = rest.findIndex((one) => one === '--' || runner.test(one));
    const args = word.includes(':')
      ? [word.slice(word.indexOf(':') + 1)]
      : rest.slice(0, end < 0 ? undefined : end);

    // npm takes the nearest package.json.
    const start = locate(directory, listValues(args, '--prefix', '--cwd', '--dir', '-C')[0] ?? '.');
    const candidates = [start, ...listDirectoriesUpToRoot(start), '.'];
    const home = candidates.find((one) => existsSync(join(one, 'package.json')));
    const selectsWorkspace = args.some((one) => /^(?:-[wrF]$|--filter|(?:--)?workspace)/.test(one));
    calls.push({ args, directory: relative('.', home ?? start) || '.', selectsWorkspace });
  }
  return calls;
}

/** Runners have many forms, such as `npm run -s a`, `npm t` and `run-s a:*`. So each word may be a script. */
function listScriptNames(args: readonly string[], { scripts }: Manifest): readonly string[] {
  const names = new Set<string>();
  for (const word of args) {
    const name = word === 't' ? 'test' : word;
    if ([name, `pre${name}`, `post${name}`].some((one) => scripts.has(one))) names.add(name);

    const prefix = /^([\w:.-]+)\*/.exec(word)?.[1];
    if (prefix !== undefined) for (const one of scripts.keys()) if (one.startsWith(prefix)) names.add(one);
  }
  return [...names];
}
