import type { CommandLine, LabPart } from '../lab.ts';
import { nameOfCommand } from './plain-command.ts';

/** One screen of a lab. The reader knows it as a step; a `LabStep` is the result of a single command. */
export interface StepScreen {
  readonly heading: string | null;
  readonly items: readonly StepScreenItem[];
  /** The sentence of a point, which can be empty; null if the screen is no point. */
  readonly point: string | null;
  /** The screen tells the answer to the chapter's question. */
  readonly isAnswer: boolean;
  readonly isFix: boolean;
  /** The picture appears only if the reader asks for it. */
  readonly isTextOnly: boolean;
  /** The picture shows the cluster after the command in this line; null if the screen has only prose. */
  readonly pictureLine: number | null;
}

export type ProseItem = Extract<LabPart, { kind: 'text' }>;

export interface CommandItem {
  readonly kind: 'command';
  readonly command: CommandLine;
  readonly isFolded: boolean;
  /** The mark `output:` that is in force. */
  readonly output?: readonly string[] | undefined;
}

export type StepScreenItem =
  | ProseItem
  | CommandItem
  | { readonly kind: 'sentence' | 'set-up'; readonly text: string };

export const emptyStepScreen: StepScreen = {
  heading: null,
  items: [],
  point: null,
  isAnswer: false,
  isFix: false,
  isTextOnly: false,
  pictureLine: null,
};

export function commandsOfScreen({ items }: StepScreen): readonly CommandLine[] {
  return items.flatMap((item) => (item.kind === 'command' ? [item.command] : []));
}

/** True if a step starts or resets a cluster, so that the picture of the step before says nothing about it. */
export function startsAnew(screen: StepScreen): boolean {
  return commandsOfScreen(screen).some(isNewStart);
}

function isNewStart(command: CommandLine): boolean {
  return ['up', 'reset'].includes(nameOfCommand(command));
}

/**
 * For a step that starts anew or has a set-up: the last line before the first command that the reader sees after that. The
 * slow motion begins there.
 */
export function findStartLine({ items, pictureLine }: StepScreen): number | null {
  const own = items.flatMap((item) =>
    item.kind === 'command' && item.command.line <= (pictureLine ?? 0) ? item : [],
  );
  const start = own.findLastIndex(({ command }) => isNewStart(command));
  const shown = own.findIndex(({ isFolded }, i) => i > start && !isFolded);
  const hasSetUp = own
    .slice(0, shown)
    .some(({ command }) => !['wait', 'sleep', 'expect', 'status', 'down'].includes(nameOfCommand(command)));
  return shown > 0 && hasSetUp ? own[shown - 1]!.command.line : null;
}

/** The lines of the commands after which a run observes the cluster for these steps. */
export function listObservedLines(screens: readonly StepScreen[]): ReadonlySet<number> {
  return new Set(screens.flatMap((one) => [findStartLine(one) ?? [], one.pictureLine ?? []].flat()));
}

export function dependsOnRun({ condition, markdown }: ProseItem): boolean {
  return condition !== undefined || markdown.includes('{{');
}
