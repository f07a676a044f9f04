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
import { join, relative } from 'node:path';
import { readUserFile } from '../../cluster/user-files/read.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import { tryOr } from '../../lib/try-or.ts';
import { listDirectoriesUpToRoot, locate } from './project-paths.ts';

/** The parts of a package.json that replab reads. */
export interface Manifest {
  readonly directory: string;
  readonly scripts: ReadonlyMap<string, string>;
  /** The names of its dependencies, also those for development. */
  readonly packages: ReadonlySet<string>;
}

export interface Step {
  readonly words: readonly string[];
  /** Where it runs, after each `cd` before it. */
  readonly directory: string;
  /** The script that has it; null for the command itself. */
  readonly script: { readonly name: string; readonly manifest: Manifest } | null;
  /** It is the last step of the command, or of the script that such a step names. Earlier steps may only build or lint. */
  readonly isMain: boolean;
}

export function parseManifest(text: string, directory: string): Manifest {
  const json = tryOr(() => JSON.parse(text || '{}') as Record<string, object | undefined> | null, null);
  if (json === null) throw new Error('It is not valid JSON');
  const scripts = Object.entries(json['scripts'] ?? {}).filter(([, script]) => typeof script === 'string');
  const packages = Object.keys({ ...json['dependencies'], ...json['devDependencies'] });
  return { directory, scripts: new Map(scripts), packages: new Set(packages) };
}

/** Each script is listed once, so a cycle ends. */
export function listSteps(command: string, directory: string): readonly Step[] {
  const steps = splitSteps(command, { directory, script: null, isMain: true });
  const packages = new Map<string, { manifest: Manifest; unseen: Map<string, string> }>();

  // The loop also visits the steps that it appends.
  for (const step of steps) {
    const call = findRunnerCall(step);
    if (call === null) continue;
    if (!packages.has(call.directory)) {
      const manifest = readManifest(call.directory);
      packages.set(call.directory, { manifest, unseen: new Map(manifest.scripts) });
    }
    const { manifest, unseen } = packages.get(call.directory)!;

    const names = listScriptNames(call.args, unseen);
    for (const name of names.flatMap((one) => [`pre${one}`, one, `post${one}`])) {
      const isMain = step.isMain && name === names[0] && !call.selectsWorkspace;
      const start = { directory: call.directory, script: { name, manifest }, isMain };
      for (const inner of splitSteps(unseen.get(name) ?? '', start)) steps.push(inner);
      unseen.delete(name);
    }
  }
  return steps;
}

/** The steps of one line, without the scripts that they run. */
export function splitSteps(line: string, start: Omit<Step, 'words'>): Step[] {
  // A command substitution stays in its step, as in `export $(cat .env | xargs)`.
  const substitution = /\$\((?:[^()]|\([^()]*\))*\)|`[^`]*`/g;
  const joined = line
    .replaceAll('\\\n', ' ')
    .replaceAll(substitution, (inner) => ` $( ${inner.replaceAll(/[$()`&;|<\n]/g, ' ')} `);
  // `2>&1` and the `&` between two parameters of a URL end no command.
  const commands = joined.split(/&&|&(?![\w-])|[;|\n]/);

  const steps: Step[] = [];
  let { directory } = start;
  for (const command of commands) {
    const words: readonly string[] = command.replaceAll(/["']/g, '').match(/\$\(|[^\s()]+/g) ?? [];
    if (words[0] === 'cd') directory = locate(directory, words.slice(1).join(' '));
    else if (words.length > 0 && !words[0]!.startsWith('#'))
      steps.push({ ...start, words, directory, isMain: false });
    // A `cd` ends with its subshell.
    if (command.trimEnd().endsWith(')')) directory = start.directory;
  }
  const last = steps.pop();
  return last === undefined ? [] : [...steps, { ...last, isMain: start.isMain }];
}

/** The values in `-f A` and `--file=B`. */
export function listValues(words: readonly string[], ...flags: readonly string[]): readonly string[] {
  const split = words.flatMap((word) => (word.startsWith('--') ? word.split('=') : word));
  return split.filter((_, at) => flags.includes(split[at - 1] ?? ''));
}

interface RunnerCall {
  /** The words after `npm`, and before `--`. */
  readonly args: readonly string[];
  /** That of its package.json. */
  readonly directory: string;
  /** It runs the script of another package, which replab does not look for. */
  readonly selectsWorkspace: boolean;
}

function findRunnerCall({ words, directory }: Step): RunnerCall | null {
  const at = words.findIndex((word) => /^(?:npm|pnpm|yarn|bun|run-[sp]|npm-run-all)(?::|$)/.test(word));
  if (at < 0 || ['exec', 'dlx'].includes(words[at + 1] ?? '')) return null;
  const end = words.indexOf('--', at);
  const args = words.slice(words[at]!.includes(':') ? at : at + 1, end < 0 ? undefined : end);

  // npm takes the nearest package.json.
  const start = locate(directory, listValues(args, '--prefix', '--cwd', '--dir', '-C')[0] ?? '.');
  const home = listDirectoriesUpToRoot(start).find((one) => existsSync(join(one, 'package.json')));
  const selectsWorkspace = args.some((word) => /^(?:-[wrF]$|--filter|(?:--)?workspace)/.test(word));
  return { args, directory: relative('.', home ?? start) || '.', selectsWorkspace };
}

/** Runners have many forms, such as `npm run -s a`, `run-s a:*` and `concurrently npm:a`. So each word may be a script. */
function listScriptNames(args: readonly string[], scripts: Manifest['scripts']): readonly string[] {
  const names = new Set<string>();
  for (const word of args) {
    const [name = '', afterStar] = word.replace(/^npm:/, '').split('*');
    if (afterStar === undefined) {
      if ([name, `pre${name}`, `post${name}`].some((one) => scripts.has(one))) names.add(name);
    } else for (const one of scripts.keys()) if (one.startsWith(name)) names.add(one);
  }
  return [...names];
}

/** A file that is missing or invalid has no scripts. */
function readManifest(directory: string): Manifest {
  const read = (): string => readUserFile(join(directory, 'package.json'), inputLimits.project);
  return tryOr(() => parseManifest(read(), directory), parseManifest('', directory));
}
