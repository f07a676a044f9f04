import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { labNames, ownLabs } from '../../../src/app/commands/shared/lab-names.ts';
import { openLab } from '../../../src/app/labs/catalogue.ts';
import { blocksOf } from '../../../src/app/labs/lab.ts';
import { readPlainAnswer } from '../../../src/app/labs/player/plain-command.ts';
import { planLab } from '../../../src/app/labs/player/plan-screens.ts';
import { readLab } from '../../../src/app/labs/parse/read-lab.ts';
import type { ModeName } from '../../../src/replication/modes.ts';
import { tempDir } from '../../support/until.ts';
import { runJson } from '../labs.ts';
import { shell } from '../replab.ts';
import { checkScreens, hasScreenChecks } from './screens.ts';

/** `npm test` runs these: one lab for each mode. */
export const firstLabs: readonly string[] = ['failover-lost-writes', 'convergence-merge', 'read-repair'];

/** The tests of these labs expect a latency below 100 ms, so no other test runs beside them. */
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
    const lines = marked.flatMap(
      ({ command }) =>
        readPlainAnswer(
          command,
          steps.find(({ line }) => line === command.line)!,
          texts,
        ).lines,
    );
    const matches = lines.some((line) => texts.some((text) => line.includes(text)));
    return matches ? [] : `${file}:${marked[0]!.command.line}: ${texts.join(' | ')}`;
  });
}

/** The lab itself does not check what `pbs --measure` has counted, because a reader's machine may be overloaded. */
function expectSharesNearModel({ labs }: Awaited<ReturnType<typeof runJson>>): void {
  const { rows } = labs[0]!.steps.find(({ document }) => document !== null && 'trials' in document)!
    .document as {
    rows: readonly { predicted: { percent: number }; measured: { percent: number; stale: number } }[];
  };
  for (const { predicted, measured } of rows)
    expect(Math.abs(measured.percent - predicted.percent)).toBeLessThan(10);
  expect(rows[0]!.measured.stale).toBeGreaterThan(rows[1]!.measured.stale);
}

/** The lab counts the reads that leave their region. The others must also be fast. */
function expectFastLocalReads({ labs }: Awaited<ReturnType<typeof runJson>>): void {
  const documents: readonly ({ reads?: { latencyMs: { p50: number } | null } } | null)[] = labs[0]!.steps.map(
    ({ document }) => document,
  );
  const [far, , near, nearUs] = documents.flatMap((document) => document?.reads?.latencyMs?.p50 ?? []);
  expect(far).toBeGreaterThanOrEqual(10 * near!);
  expect(nearUs).toBeLessThan(50);
}

/** The lab asks only for some reads without a leader, because they have a short timeout. */
function expectAllReadsWithoutLeader({ labs }: Awaited<ReturnType<typeof runJson>>): void {
  type Rates = Partial<Record<'reads' | 'writes', { successRate: number }>>;
  const documents: readonly (Rates | null)[] = labs[0]!.steps.map(({ document }) => document);
  expect(documents.find((document) => document?.writes?.successRate === 0)?.reads?.successRate).toBe(1);
}

/** Both controls of each lab: it holds, and without its fix it does not. */
export function testControls(names: readonly string[]): void {
  describe.for(names)('%s', (name) => {
    test('holds', async () => {
      const page = hasScreenChecks(name) ? join(tempDir(), 'lab.html') : null;
      const ran = await runJson(shell(), name, ...(page === null ? [] : ['--report', page]));
      expect({ exit: ran.exit, wrong: wrong(ran) }).toEqual({ exit: 0, wrong: [] });
      expect(findIdleOutputMarks(ran.labs[0]!)).toEqual([]);
      if (page !== null) checkScreens(name, readFileSync(page, 'utf8'));
      if (name === 'why-latency') expectFastLocalReads(ran);
      if (name === 'why-availability') expectAllReadsWithoutLeader(ran);
      if (name === 'quorums') expectSharesNearModel(ran);
    });
  });

  // A lab that is only a task has no fix. Its run proves that an empty answer is wrong.
  const experiments = names.filter((name) => blocksOf(openLab(ownLabs(), name)).length > 0);
  // This tests the lab's text, and not the product. `npm test` proves `--without-fix` itself, with its few labs.
  const tags = names === firstLabs ? [] : ['full'];
  test.for(experiments)('%s does not hold without its fix', { tags }, (name) =>
    expectFailureWithoutFix(name),
  );
}

export async function expectFailureWithoutFix(name: string, ...flags: readonly string[]): Promise<void> {
  const ran = await runJson(shell(), name, ...flags, '--without-fix');
  expect({ exit: ran.exit, wrong: wrong(ran) }).toMatchObject({ exit: 1, wrong: [{ verdict: 'failed' }] });
}
