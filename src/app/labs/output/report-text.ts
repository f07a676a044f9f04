import { count } from '../../../lib/text.ts';
import type { Style } from '../../../lib/style.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { labelOfLab, type LabHead } from '../lab.ts';
import type { LabStep } from '../run/lab-run.ts';
import type { LabResult } from '../run/run-lab.ts';
import { saidWithBusy } from '../run/step-output.ts';
import type { LabVerdict } from '../verdict.ts';
import { escapeControls } from '../../../lib/controls.ts';

const words = {
  passed: 'ok',
  failed: 'FAILED',
  inconclusive: 'CANNOT TELL',
  'not-run': 'COULD NOT RUN',
  mistake: 'MISTAKE',
  broken: 'BROKEN',
  interrupted: 'INTERRUPTED',
} as const satisfies Record<LabVerdict, string>;

export function beginText(lab: LabHead, seed: number, nth: number, style: Style): string {
  const again = nth === 0 ? '' : `, run ${nth + 1}`;
  const title = lab.front.title === lab.name ? '' : `  ${escapeControls(lab.front.title)}`;
  return `${style.bold(labelOfLab(lab))}${title}${style.dim(`  seed ${seed}${again}`)}`;
}

export function stepText(lab: LabHead, step: LabStep, style: Style): string {
  const { line, verdict, text, comment, ms, said, kind, mark, failure } = step;
  const word = painted(verdict, words[verdict].padEnd(3), style);
  const result = kind === 'question' || kind === 'task' ? said : failure;
  const what = firstLine(text) + (result === undefined ? '' : ` ${style.dim('→')} ${firstLine(result)}`);
  const tag = mark === 'weak' || mark === 'fix' ? mark.padEnd(5) : '     ';
  const head = `  ${word} ${style.dim(String(line).padStart(4))} ${style.dim(tag)} ${what}${ms < 10 ? '' : style.dim(`  ${formatDuration(ms)}`)}`;
  if (verdict === 'passed') return head;
  return [
    head,
    ...(comment === null || verdict === 'not-run' ? [] : [`           expected: ${comment}`]),
    ...saidWithBusy(step)
      .split('\n')
      .map((one) => `           ${one}`),
    `           ${style.dim(`${escapeControls(lab.file)}:${line}`)}`,
  ].join('\n');
}

export function endText({ lab, verdict, steps, ms, dir, again }: LabResult, style: Style): string {
  const word = painted(verdict, verdictWord(verdict), style);
  // Only a file that is not a valid lab takes no time.
  if (ms === 0) return `${word}  ${escapeControls(lab.name)}  did not run`;
  const ran = steps.filter(({ kind }) => kind === 'command').length;
  const proofs = steps.filter(({ kind }) => kind === 'task').length;
  const figures = [
    ...(ran === 0 && proofs > 0 ? [] : [count(ran, 'command')]),
    ...(proofs === 0 ? [] : [`${count(proofs, 'check')} of tasks`]),
    formatDuration(ms),
  ];
  const lines = [
    `${word}  ${labelOfLab(lab)}  ${figures.join(', ')}`,
    ...(verdict === 'passed' ? [] : [`  again:     ${again}`]),
    ...(dir === null ? [] : [`  artifacts: ${dir}`]),
  ];
  return lines.join('\n');
}

export function verdictWord(verdict: LabVerdict): string {
  return verdict === 'passed' ? verdict : words[verdict];
}

export function sumText(results: readonly LabResult[], style: Style): string {
  const by = (verdict: LabVerdict): number => results.filter((one) => one.verdict === verdict).length;
  const others = (Object.keys(sumWords) as (keyof typeof sumWords)[]).filter((verdict) => by(verdict) > 0);
  const parts = [
    `${by('passed')} passed`,
    ...others.map((verdict) => painted(verdict, `${by(verdict)} ${sumWords[verdict]}`, style)),
  ];
  return `\n${style.bold(count(results.length, 'run'))}: ${parts.join(', ')}`;
}

const sumWords = {
  failed: 'failed',
  inconclusive: 'could not be decided',
  'not-run': 'could not run',
  mistake: 'with a mistake',
  broken: 'stopped by a fault in replab',
  interrupted: 'interrupted',
} as const satisfies Partial<Record<LabVerdict, string>>;

function painted(verdict: LabVerdict, text: string, style: Style): string {
  if (verdict === 'passed') return style.good(text);
  return verdict === 'inconclusive' ? style.caution(text) : style.bad(text);
}

function firstLine(text: string): string {
  const [first = '', ...rest] = text.split('\n');
  return rest.length === 0 ? first : `${first} …`;
}
