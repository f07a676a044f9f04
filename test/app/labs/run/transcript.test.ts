import { expect, onTestFinished, test, vi } from 'vitest';
import { openLab } from '../../../../src/app/labs/catalogue.ts';
import { blocksOf } from '../../../../src/app/labs/lab.ts';
import { noStep } from '../../../../src/app/labs/run/other-steps.ts';
import { LabTranscript } from '../../../../src/app/labs/run/transcript.ts';

test('a repeated heading continues its scene, so the page of read-repair opens on the repair', () => {
  const lab = openLab(null, 'read-repair');
  const commands = blocksOf(lab).flatMap((block) => block.commands);
  const now = vi.spyOn(Date, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const transcript = new LabTranscript(lab);
  for (const { line, text } of commands) {
    now.mockReturnValue(line * 100);
    transcript.addCommand({ ...noStep, line, text, said: '', verdict: 'passed' });
  }
  const ending = { verdict: 'passed', failures: [], measures: [], predictions: [] } as const;
  const { fromMs, toMs } = transcript.describe(ending, 1, '').scenes[0]!;
  const shown = commands.filter(({ line }) => line * 100 > fromMs && line * 100 < toMs);
  expect(shown.map(({ text }) => text).join('\n')).toMatch(/^heal\n[^]*get photo-1 --r all/);
});
