import { usageError } from '../../cluster/control/errors/errors.ts';
import type { AnyInput, Command } from '../commands/command.ts';
import type { Host } from './host.ts';

/** The host settings of a command line whose output becomes part of another result. */
export const hiddenOutput = {
  stdin: refuseStdin,
  colour: false,
  suggests: false,
  progress: () => ({ say() {}, announce() {}, end() {} }),
} as const satisfies Partial<Host>;

export function refuseEndless(command: Command, input: AnyInput, { unattended }: Host): void {
  if (unattended !== true || command.endless?.(input) !== true) return;
  throw usageError(command.name, 'This command does not end by itself, so run it in another terminal.');
}

export async function refuseStdin(): Promise<Buffer> {
  throw usageError(null, 'There is no standard input here: type the value itself.');
}
