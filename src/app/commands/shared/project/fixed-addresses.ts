/** Finds the addresses that a command sets itself, as in `DATABASE_URL=postgres://localhost:5432/test jest`. They win over replab's. */
import type { EngineDescriptor } from '../../../../engines/engine-descriptor.ts';
import { isAddress, mapVariables } from './database-variables.ts';
import type { ProjectVariable } from './env-files.ts';
import { readMakefile } from './makefile.ts';
import { describeSource, type Step } from './scripts.ts';

export interface FixedAddress extends ProjectVariable {
  /** The user's program surely gets it, and not only a build, or another target of the Makefile. */
  readonly isMain: boolean;
}

export function findFixedAddresses(
  steps: readonly Step[],
  stores: readonly EngineDescriptor[],
): readonly FixedAddress[] {
  return pickAddresses(steps.flatMap(listAssignments), stores);
}

/** Those of `variables` that have a fixed value for a store's URL, host or port. */
export function pickAddresses<T extends ProjectVariable>(
  variables: readonly T[],
  stores: readonly EngineDescriptor[],
): readonly T[] {
  const fixed = variables.filter(({ value }) => value !== '' && !readServer(value).includes('$'));

  // A port alone is enough, because the host of the cluster is that of the user's own database too.
  const entries = stores.flatMap((store) => mapVariables(fixed, store));
  const parts = entries.filter((entry) => isAddress(entry) || entry.part === 'port');
  const names = new Set([...stores.map((store) => store.variables.url), ...parts.map(({ name }) => name)]);
  return fixed.filter(({ name }) => names.has(name));
}

/** Whether the value has a port, or another host than this machine. Without both, PGPORT may still lead it to the cluster. */
export function namesOtherServer(value: string): boolean {
  const server = readServer(value);
  if (/(?:^|:)\d+$/.test(server)) return true;
  return value.includes('://') && /^(?!localhost$|127\.)[\w.-]+$/.test(server);
}

/** `db:5432` for a URL with that host and port. Any other value stays as it is. */
function readServer(value: string): string {
  return /^[\w+:]+:\/\/(?:[^/]*@)?([^/?]*)/.exec(value)?.[1] ?? value;
}

function listAssignments(step: Step): readonly FixedAddress[] {
  const { words, programAt, isMain } = step;
  const source = describeSource(step);

  const found: FixedAddress[] = [];
  for (const [at, word] of words.entries()) {
    const [, name, value] = /^([A-Za-z_]\w{0,200})=(.+)$/.exec(word) ?? [];
    // After the program, an assignment may be a mere argument, as for grep. `-v` is that of dotenv-cli.
    const isAssignment = at < programAt || words[0] === 'export' || words[at - 1] === '-v';
    if (name !== undefined) found.push({ name, value: value!, source, isMain: isMain && isAssignment });
  }
  const ofMakefile = readMakefile(step, process.env)?.variables ?? [];
  return [...found, ...ofMakefile.map((variable) => ({ ...variable, isMain: false }))];
}
