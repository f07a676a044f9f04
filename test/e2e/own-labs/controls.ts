import { describe, expect, test } from 'vitest';
import { labNames, ownLabs } from '../../../src/app/commands/shared/lab-names.ts';
import { openLab } from '../../../src/app/lab/catalogue.ts';
import type { ModeName } from '../../../src/replication/modes.ts';
import { runJson } from '../labs.ts';
import { shell } from '../replab.ts';

/** `npm test` runs these: one lab for each mode. */
export const firstLabs: readonly string[] = ['failover-lost-writes', 'convergence-merge', 'read-repair'];

/** The other labs that begin in this mode. Each mode has a file, so that the labs of several run at the same time. */
export function otherLabsOf(mode: ModeName): readonly string[] {
  return labNames(ownLabs()).filter(
    (name) => !firstLabs.includes(name) && openLab(ownLabs(), name).front.modes[0] === mode,
  );
}

/** The checks that failed, for the message of the test. */
function wrong({ labs }: Awaited<ReturnType<typeof runJson>>) {
  return labs[0]!.steps.filter(({ verdict }) => verdict !== 'passed');
}

/** Both controls of each lab: it holds, and without its fix it does not. */
export function testControls(names: readonly string[]): void {
  describe.for(names)('%s', { timeout: 180_000 }, (name) => {
    test('holds', async () => {
      const ran = await runJson(shell(), name);
      expect({ exit: ran.exit, wrong: wrong(ran) }).toEqual({ exit: 0, wrong: [] });
    });

    test('does not without its fix', () => expectFailureWithoutFix(name));
  });
}

export async function expectFailureWithoutFix(name: string, ...flags: readonly string[]): Promise<void> {
  const ran = await runJson(shell(), name, ...flags, '--without-fix');
  expect({ exit: ran.exit, wrong: wrong(ran) }).toMatchObject({ exit: 1, wrong: [{ verdict: 'failed' }] });
}
