import { labelOfLab } from '../lab.ts';
import type { LabResult } from '../run/run-lab.ts';
import type { LabStep } from '../run/lab-run.ts';
import { saidWithBusy } from '../run/step-output.ts';
import { escapeControls } from '../../../lib/controls.ts';

/** Reports follow the Test Anything Protocol, version 14: a test for each run of a lab, its steps as a subtest. */
export function tapVersion(): string {
  return 'TAP version 14';
}

export function tapOf({ lab, verdict, steps, ms, again, dir, measures }: LabResult, number: number): string {
  const ok = verdict === 'passed';
  return [
    `# Subtest: ${labelOfLab(lab)}`,
    ...steps.map((step, i) => stepOf(step, i + 1)).flatMap((text) => indented(text)),
    `    1..${steps.length}`,
    `${ok ? 'ok' : 'not ok'} ${number} - ${escaped(labelOfLab(lab))}`,
    '  ---',
    `  duration_ms: ${ms}`,
    ...(measures.length === 0 ? [] : ['  measures:']),
    ...measures.map(({ name, value }) => `    ${JSON.stringify(name)}: ${JSON.stringify(value)}`),
    ...(ok ? [] : [`  verdict: ${verdict}`, `  again: ${JSON.stringify(again)}`]),
    ...(dir === null ? [] : [`  artifacts: ${JSON.stringify(dir)}`]),
    '  ...',
  ].join('\n');
}

export function tapPlan(count: number): string {
  return `1..${count}`;
}

function stepOf(step: LabStep, number: number): string {
  const { line, text, verdict, ms } = step;
  const ok = verdict === 'passed';
  const head = `${ok ? 'ok' : 'not ok'} ${number} - ${escaped(`${line}: ${text.replaceAll(/\s+/g, ' ')}`)}`;
  if (ok) return head;
  return [
    head,
    '  ---',
    `  verdict: ${verdict}`,
    `  duration_ms: ${ms}`,
    '  message: |',
    ...saidWithBusy(step)
      .split('\n')
      .map((one) => `    ${one}`),
    '  ...',
  ].join('\n');
}

function indented(text: string): readonly string[] {
  return text.split('\n').map((line) => `    ${line}`);
}

function escaped(text: string): string {
  return escapeControls(text)
    .replaceAll('\\', '\\\\')
    .replaceAll('#', String.raw`\#`);
}
