import { findUsedResult, keptByFix } from './kept-by-fix.ts';
import {
  blocksOf,
  type Block,
  type Chapter,
  type CommandLine,
  type Lab,
  type LabPart,
  type Section,
} from '../lab.ts';
import type { LabRun, LabStep } from './lab-run.ts';
import { mistake } from '../parse/mistake.ts';
import { unkeptStep } from './other-steps.ts';

export interface Playing {
  readonly withoutFix: boolean;
  readonly signal: AbortSignal;
  /** Called with each step that has ended. */
  add(step: LabStep): void;
  /** Chooses the commands that run; all by default. */
  includes?(command: CommandLine): boolean;
  /** Runs after each command that has passed, before the next one. */
  after?(command: CommandLine): Promise<void>;
}

/** `stopped`: a step did not pass. `unfixed`: all steps passed, but the fix was left out. */
export type Played = 'passed' | 'stopped' | 'unfixed';

/** Runs the commands of a chapter, up to the first that does not pass. */
export async function playChapter(run: LabRun, { sections }: Chapter, playing: Playing): Promise<Played> {
  let played: Played = 'passed';
  for (const { parts } of sections) {
    for (const part of parts) {
      if (part.kind !== 'block') continue;
      const one = await playBlock(run, part.block, playing);
      if (one === 'stopped') return one;
      if (one === 'unfixed') played = one;
    }
  }
  return played;
}

async function playBlock(run: LabRun, { mark, commands }: Block, playing: Playing): Promise<Played> {
  if (mark === 'fix' && playing.withoutFix) return 'unfixed';
  for (const command of commands) {
    if (playing.includes?.(command) === false) continue;
    await run.waitAsReader(playing.signal);
    if (playing.signal.aborted) return 'stopped';
    const missing = playing.withoutFix ? findUsedResult(command, keptByFix(run.lab)) : null;
    const step = missing === null ? await run.command(command, mark) : unkeptStep(command, mark, missing);
    // Without the fix a check has to fail, so the load of the machine explains nothing.
    const { busy: _busy, ...bare } = step;
    playing.add(playing.withoutFix && isAfterFix(run.lab, command) ? bare : step);
    if (step.verdict !== 'passed') return 'stopped';
    await playing.after?.(command);
  }
  return 'passed';
}

function isAfterFix(lab: Lab, { line }: CommandLine): boolean {
  return blocksOf(lab).some(
    ({ mark, commands }) => mark === 'fix' && commands.some((one) => one.line < line),
  );
}

/** The text of a section, its placeholders filled from the run. */
export async function filledText(run: LabRun, { parts }: Pick<Section, 'parts'>): Promise<string> {
  const texts: string[] = [];
  for (const part of parts) {
    if (part.kind === 'text' && (await isPartShown(run, part)))
      texts.push(await run.fill(part.markdown, part.line));
  }
  return texts.join('\n\n');
}

/** The paragraphs of a section that have a condition which is true in this run. */
export async function listLabFindings(run: LabRun, { parts }: Section): Promise<readonly string[]> {
  const texts: string[] = [];
  for (const part of parts) {
    if (part.kind === 'text' && part.condition !== undefined)
      texts.push(await filledText(run, { parts: [part] }));
  }
  return texts.filter((text) => text !== '');
}

export async function isPartShown(
  run: LabRun,
  { condition, line }: Extract<LabPart, { kind: 'text' }>,
): Promise<boolean> {
  if (condition === undefined) return true;
  const value = await run.valueOf(condition, line);
  if (typeof value === 'boolean') return value;
  throw mistake(run.lab.file, line, `\`${condition}\` is neither true nor false: compare it with something.`);
}
