/**
 * A program that reads POSTGRES_URL from `.env` ignores replab's DATABASE_URL, and sends its migrations and its tests to the
 * user's own database. So replab looks for such variables before it starts anything. It warns, and with `--check wrong-database`
 * it refuses. It cannot see an address in source or configuration; only a missing connection shows that, afterwards.
 */
import { dirname } from 'node:path';
import { describeError, ReplabError } from '../../../cluster/control/errors/errors.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import type { EngineRow } from '../../../engines/engine-row.ts';
import { engines, findEngine } from '../../../engines/engines.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { hasSql, mapVariables, type EnvEntry } from '../../programs/project/database-variables.ts';
import { listEnvFiles, readEnvFile, type ProjectVariable } from '../../programs/project/env-files.ts';
import type { Context } from '../command.ts';
import { findEngineOf } from '../shared/engine-names.ts';
import { isChecked, type CheckValues } from './check-option.ts';
import { listDefaultNames } from './program-env.ts';
import type { StartValues } from './up-options.ts';

type GuardedValues = StartValues & { readonly with?: string | null };

/** `cluster`: the name for the new cluster, whose kept data may decide the engine. */
export function guardVariables(context: Context, cluster: string, options: GuardedValues): void {
  const kept = readRecord(clusterDir(context.root, cluster));
  const keptEngine = kept.type === 'record' ? findEngine(kept.record.spec.engine) : null;
  const stores = [keptEngine ?? findEngineOf(options.engine)];
  if (typeof options.with === 'string') stores.push(findEngineOf(options.with));

  const variables = listSeenVariables(context, options);
  const isOpen = ({ name }: EnvEntry): boolean =>
    !options.env.some((set) => set.name === name && set.constant === undefined);
  const refuse = (entries: readonly EnvEntry[], advice: string): void => {
    const found = entries.filter(({ hasAddress }) => hasAddress);
    if (found.length === 0) return;
    const detail = `replab does not replace ${describeVariables(found)}`;
    const keep = formatEntry(context, { name: found[0]!.name, which: 'keep' });
    const facts = { detail, advice: `${advice} If the program needs such a database too, use \`${keep}\`.` };
    reportWrongDatabase(context, options, new ReplabError('wrong-database', facts));
  };

  // The built-in nodes are only a default, so a user with an SQL database has probably forgotten the engine.
  if (options.engine === null && keptEngine === null) {
    const ofSql = engines.filter(hasSql).flatMap((engine) => mapVariables(variables, engine));
    refuse(ofSql.filter(isOpen), 'Choose its engine, such as `--engine postgres`.');
  }

  const defaults = listDefaultNames(stores);
  const isConstant = (name: string): boolean => options.env.some((set) => set.name === name);
  const entries = mapStoreVariables(variables, stores).filter(
    (entry) => isOpen(entry) && (isConstant(entry.name) || !defaults.includes(entry.name)),
  );
  refuse(entries, adviseEntries(context, entries));
}

/** Throws the error with `--check wrong-database`, and else prints it as a warning. */
export function reportWrongDatabase(context: Context, options: CheckValues, error: ReplabError): void {
  if (isChecked(options, 'wrong-database')) throw error;
  const { what, why, fix } = describeError(error);
  context.warn(`${what} ${why} ${fix} \`--check wrong-database\` makes this an error.`);
}

/** The entries for the main store, and then for that of `--with`. */
export function mapStoreVariables(
  variables: readonly ProjectVariable[],
  [main, second]: readonly EngineRow[],
): readonly EnvEntry[] {
  const entries = [...mapVariables(variables, main!)];
  for (const entry of second === undefined ? [] : mapVariables(variables, second))
    entries.push({ ...entry, which: `redis,${entry.which}`.replace(',leader', '') });
  return entries;
}

/** A constant of `env` hides the other values of its variable, but may itself be an address. */
function listSeenVariables({ optionsFile, warn }: Context, { env }: StartValues): readonly ProjectVariable[] {
  const directories = new Set(['.', dirname(optionsFile ?? '.')]);
  const files = new Set([...directories].flatMap((directory) => listEnvFiles(directory).loaded));
  const inherited = [
    ...Object.entries(process.env).map(([name, value = '']) => ({ name, value, source: 'the environment' })),
    ...[...files].flatMap((path) => readEnvFile(path, warn)),
  ];
  const constants = env.flatMap(({ name, constant: value }) =>
    value === undefined ? [] : { name, value, source: '`env`, as a constant' },
  );
  const isHidden = ({ name }: ProjectVariable): boolean => constants.some((one) => one.name === name);
  return [...constants, ...inherited.filter((one) => /^\w+$/.test(one.name) && !isHidden(one))];
}

/** `DB_HOST and DB_PORT (in .env)`. */
function describeVariables(entries: readonly EnvEntry[]): string {
  const groups: string[] = [];
  for (const [source, group] of Map.groupBy(entries, (entry) => entry.source))
    groups.push(`${joinWithAnd([...new Set(group.map(({ name }) => name))])} (in ${source})`);
  return groups.join(', or ');
}

function adviseEntries(context: Context, entries: readonly EnvEntry[]): string {
  const formatted = entries.map((entry) => formatEntry(context, entry));
  if (context.optionsFile === undefined) return `Add \`${formatted.join(' ')}\`.`;
  return `Add to ${context.optionsFile}, or to the \`env\` that it has: \`env: { ${formatted.join(', ')} }\`.`;
}

/** As replab.yaml takes it inside braces, or else as a flag. */
function formatEntry({ optionsFile }: Context, { name, which }: Pick<EnvEntry, 'name' | 'which'>): string {
  if (optionsFile === undefined) return `--env ${quoteWord(`${name}=${which}`)}`;
  return `${name}: ${/^\w+$/.test(which) ? which : JSON.stringify(which)}`;
}
