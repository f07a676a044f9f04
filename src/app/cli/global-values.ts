import { saveNameFault } from '../../cluster/state/saved-results.ts';
import { parseDuration, waitable } from '../../lib/duration.ts';
import type { AnyInput, Command } from './command.ts';
import type { Globals } from './host.ts';
import { usageError } from '../../cluster/control/errors/errors.ts';

/** The name as given, which can be empty in REPLAB_CLUSTER. */
export function givenCluster({ cluster }: Globals): string | undefined {
  return cluster ?? process.env['REPLAB_CLUSTER'];
}

/** Null: neither `-c` nor REPLAB_CLUSTER names one. */
export function clusterOf(globals: Globals): string | null {
  const named = givenCluster(globals);
  if (named !== '') return named ?? null;
  throw usageError(
    null,
    'REPLAB_CLUSTER is empty. Set it to the name of a cluster, or remove it: `unset REPLAB_CLUSTER`.',
  );
}

export function timeoutOf(command: string, given: string | undefined): number | null {
  if (given === undefined) return null;
  const ms = parseDuration(given);
  if (ms !== null && ms >= 1) return waitable(ms);
  throw usageError(
    command,
    `--timeout is ${JSON.stringify(given)}; expected a duration of at least 1ms, such as 250ms, 10s or 1m.`,
  );
}

export function onlyTimeout({ timeout }: Globals): Globals {
  return timeout === undefined ? {} : { timeout };
}

/** Without `--seed`, picks a random seed that is short enough to type again. */
export function seedOf(command: string, given: string | undefined): number {
  // Not `randomInt`: every command would have to load node:crypto.
  if (given === undefined) return Math.floor(Math.random() * 1_000_000);
  if (/^\d{1,15}$/.test(given)) return Number(given);
  throw usageError(command, `--seed is ${JSON.stringify(given)}; expected a whole number.`);
}

export function checkSave(command: Command, input: AnyInput, name: string | undefined): void {
  if (name === undefined) return;
  const fault = saveNameFault(name);
  if (fault !== null) throw usageError(command.name, `--save is ${JSON.stringify(name)}; expected ${fault}.`);
  if (command.removesCluster?.(input) === true) {
    throw usageError(
      command.name,
      `--save keeps results with their cluster, and ${command.name} removes it.`,
    );
  }
}
