import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { labNames, ownLabs } from '../../../src/app/commands/shared/lab-names.ts';
import { openLab } from '../../../src/app/labs/catalogue.ts';
import { keptNames } from '../../../src/app/labs/parse/saved-names.ts';
import { blocksOf, chaptersOf, listPlainExplanations } from '../../../src/app/labs/lab.ts';
import { fieldsIn } from '../../../src/cluster/client/expectation/fields-in.ts';
import { root } from '../../support/root.ts';

describe.for(labNames(ownLabs()))('%s', (name) => {
  const lab = openLab(ownLabs(), name);

  // Answers are judged after the last command before the next question, which may have changed the cluster again.
  test('has questions about saved results, not about the cluster', () => {
    for (const chapter of chaptersOf(lab)) {
      const saved = blocksOf(chapter).flatMap(({ commands }) => commands.flatMap(keptNames));
      for (const { expression } of chapter.question?.answers ?? []) {
        expect(saved).toEqual(expect.arrayContaining([...fieldsIn(expression)]));
      }
    }
  });

  // The lab of a user needs none of these.
  test('states its minutes, is an experiment, and quotes the run in each explanation', () => {
    expect(lab.source).toMatch(/^title: /m);
    expect(lab.front.minutes).toBeGreaterThan(0);
    if (blocksOf(lab).length > 0) expect(blocksOf(lab).map(({ mark }) => mark)).toContain('fix');
    const plain = listPlainExplanations(lab);
    for (const section of lab.sections.filter((one) => one.kind === 'explain' && !plain.includes(one)))
      expect(JSON.stringify(section.parts), `line ${section.line}`).toContain('{{');
  });

  test('waits for conditions, and never sleeps', () => {
    expect(lab.source).not.toMatch(/^sleep [\d.]/m);
  });

  test('begins in a mode whose labs a test runs', () => {
    const file = `test/e2e/own-labs/${lab.front.modes[0]}.test.ts`;
    expect(existsSync(join(root, file)), file).toBe(true);
  });
});

// A lab without commands is only a task.
const experiments = labNames(ownLabs()).filter((name) => blocksOf(openLab(ownLabs(), name)).length > 0);

test.for(experiments)('%s says where in real systems one meets it', (name) => {
  const headings = openLab(ownLabs(), name).sections.map(({ heading }) => heading);
  expect(headings).toEqual(expect.arrayContaining(['Predict', 'Explain', 'In real systems']));
});
