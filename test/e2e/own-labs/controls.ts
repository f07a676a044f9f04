import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { labNames, ownLabs } from '../../../src/app/commands/shared/lab-names.ts';
import { openLab } from '../../../src/app/lab/catalogue.ts';
import { blocksOf } from '../../../src/app/lab/lab.ts';
import { plainAnswerLines } from '../../../src/app/lab/player/plain-command.ts';
import { planLab } from '../../../src/app/lab/player/plan-screens.ts';
import { readLab } from '../../../src/app/lab/parse/read-lab.ts';
import type { ModeName } from '../../../src/replication/modes.ts';
import { runJson } from '../labs.ts';
import { shell } from '../replab.ts';

/** `npm test` runs these: one lab for each mode. */
export const firstLabs: readonly string[] = ['failover-lost-writes', 'convergence-merge', 'read-repair'];

/** These labs expect a latency below 100 ms, so no other test runs beside them. */
export const latencyLabs: readonly string[] = ['why-latency'];

/** The other labs that begin in this mode. Each mode has a file, so that the labs of several run at the same time. */
export function otherLabsOf(mode: ModeName): readonly string[] {
  return labNames(ownLabs()).filter(
    (name) =>
      ![...firstLabs, ...latencyLabs].includes(name) && openLab(ownLabs(), name).front.modes[0] === mode,
  );
}

/** The checks that failed, for the message of the test. */
function wrong({ labs }: Awaited<ReturnType<typeof runJson>>) {
  return labs[0]!.steps.filter(({ verdict }) => verdict !== 'passed');
}

/** The marks `output:` that match no line of their step. A screen then shows the whole output, and says nothing. */
export function findIdleOutputMarks({
  name,
  file,
  engine,
  steps,
}: Awaited<ReturnType<typeof runJson>>['labs'][number]): readonly string[] {
  const commands = planLab(readLab(name, file, readFileSync(file, 'utf8'), engine))
    .flatMap(({ opening, screens }) => [...opening, ...screens])
    .flatMap(({ items }) => items.filter((item) => item.kind === 'command'));
  return [...Map.groupBy(commands, ({ output }) => output)].flatMap(([texts = [], marked]) => {
    if (texts.length === 0) return [];
    const lines = marked.flatMap(({ command }) =>
      plainAnswerLines(
        command,
        steps.find(({ line }) => line === command.line)!,
        texts,
      ),
    );
    const matches = lines.some((line) => texts.some((text) => line.includes(text)));
    return matches ? [] : `${file}:${marked[0]!.command.line}: ${texts.join(' | ')}`;
  });
}

/** Both controls of each lab: it holds, and without its fix it does not. */
export function testControls(names: readonly string[]): void {
  describe.for(names)('%s', { timeout: 180_000 }, (name) => {
    test('holds', async () => {
      const ran = await runJson(shell(), name);
      expect({ exit: ran.exit, wrong: wrong(ran) }).toEqual({ exit: 0, wrong: [] });
      expect(findIdleOutputMarks(ran.labs[0]!)).toEqual([]);
    });
  });

  // A lab that is only a task has no fix. Its run proves that an empty answer is wrong.
  const experiments = names.filter((name) => blocksOf(openLab(ownLabs(), name)).length > 0);
  test.for(experiments)('%s does not hold without its fix', { timeout: 180_000 }, (name) =>
    expectFailureWithoutFix(name),
  );
}

export async function expectFailureWithoutFix(name: string, ...flags: readonly string[]): Promise<void> {
  const ran = await runJson(shell(), name, ...flags, '--without-fix');
  expect({ exit: ran.exit, wrong: wrong(ran) }).toMatchObject({ exit: 1, wrong: [{ verdict: 'failed' }] });
}
