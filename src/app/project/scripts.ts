/**
 * Most loaders of `.env` leave a variable alone that is already set. Some replace it, so `env-cmd typeorm migration:run`
 * migrates the user's own database whatever replab sets. This file finds them in a command, and in the scripts that it runs.
 */
import { tryOr } from '../../lib/try-or.ts';

/** The scripts of a package.json, by their names. */
export type Scripts = ReadonlyMap<string, string>;

const overridingLoaders = [
  /\benv-cmd\b(?![^&;\n]* --no-override)/,
  /\bdotenvx?\b(?:(?! -- ).)* (?:-o|--override|--overload)\b|dotenv_config_override/i,
  /\b(?:dotenv(?: -f \S+)?|pipenv|foreman|honcho) (?:run|start)\b(?! --no-override)/,
  /(?:\bsource|(?:^|\s)\.) +\S*\.env\b(?!\/)|\b(?:export|env|eval) +"?\$\(.*\.env\b/,
];

export function letsEnvFileWin(command: string): boolean {
  return overridingLoaders.some((loader) => loader.test(command));
}

export function parseScripts(text: string): Scripts {
  const manifest = tryOr(() => JSON.parse(text || '{}') as { scripts?: object } | null, null);
  if (manifest === null) throw new Error('It is not valid JSON');
  return new Map(Object.entries(manifest.scripts ?? {}).filter(([, script]) => typeof script === 'string'));
}

/** The command, followed by each script that it runs, one in a line. */
export function expandScripts(command: string, scripts: Scripts): string {
  const lines = new Set([command]);
  for (const line of lines)
    for (const name of line.split(/[&;|\n]| -- /).flatMap((part) => listScriptNames(part, scripts)))
      for (const hook of [`pre${name}`, name, `post${name}`]) lines.add(scripts.get(hook) ?? '');
  return [...lines].join('\n');
}

/** Runners have many forms, such as `npm run -s a`, `run-s a:*` and `concurrently npm:a`. So each later word may be a script. */
function listScriptNames(command: string, scripts: Scripts): readonly string[] {
  const rest = /\b(?:npm|pnpm|yarn|bun|run-[sp])\b(?! exec| dlx):?(.*)/.exec(command)?.[1] ?? '';
  const names: string[] = [];
  for (const [, word, star] of rest.replaceAll('npm:', ' ').matchAll(/([\w:.-]+)(\*)?/g))
    names.push(...(star ? [...scripts.keys()].filter((name) => name.startsWith(word!)) : [word!]));
  return names;
}
