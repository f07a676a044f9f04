import { blocksOf, chaptersOf, explanationsOf, type Chapter, type CommandLine, type Lab } from '../lab.ts';
import { withoutLabTitle } from '../parse/lab-syntax.ts';
import { countScreenRows, joinProse, limitScreens } from './merge-screens.ts';
import { nameOfCommand } from './plain-command.ts';
import { fieldsInWord, keptNames } from '../parse/saved-names.ts';
import {
  commandsOfScreen,
  dependsOnRun,
  emptyStepScreen,
  type ProseItem,
  type StepScreen,
  type StepScreenItem,
} from './step-screen.ts';

/** The screens of a chapter, up to its explanation. */
export interface ChapterPlan {
  /** The text before the first step, if that comes before the question. */
  readonly intro: readonly ProseItem[];
  /** The steps before the question. Only the first chapter can have some. */
  readonly opening: readonly StepScreen[];
  /** The text directly above the question. */
  readonly lead: readonly ProseItem[];
  readonly screens: readonly StepScreen[];
}

/** The answer to a question is on this screen after it, or earlier. */
const maxToAnswer = 3;
/** More commands without a comment between them become several steps. */
const maxCommands = 6;

/** Divides each chapter into screens. It needs no run, so the run knows where to observe the cluster. */
export function planLab(lab: Pick<Lab, 'sections'>): readonly ChapterPlan[] {
  const chapters = chaptersOf(lab);
  // Without comments, `weak` or `fix`, nothing says which commands belong together, so each gets its own picture.
  const hasGroups = blocksOf(lab).some(
    ({ mark, commands }) =>
      mark !== 'set-up' || commands.some(({ comment, marks }) => comment !== null || marks),
  );
  const plans = chapters.map((chapter) => planChapter(chapter, hasGroups ? maxCommands : 1));
  for (let i = 1; i < plans.length; i += 1) {
    const { screens } = plans[i - 1]!;
    if (explanationsOf(chapters[i - 1]!).length > 0 || !isClosingRemark(screens.at(-1)!)) continue;
    plans[i - 1] = { ...plans[i - 1]!, screens: screens.slice(0, -1) };
    plans[i] = { ...plans[i]!, lead: listProse(screens.slice(-1)) };
  }
  return plans;
}

/** A few lines at the end of a chapter lead to the next question, and need no screen of their own. */
function isClosingRemark(screen: StepScreen): boolean {
  const isFixed = screen.items.every((item) => item.kind === 'text' && !dependsOnRun(item));
  return isFixed && !screen.isAnswer && countScreenRows(screen) <= 6;
}

/** The keys that the last `show:` up to this line has chosen. */
export function findShownKeys(lab: Pick<Lab, 'sections'>, line: number): readonly string[] | undefined {
  const keys = blocksOf(lab)
    .flatMap(({ commands }) => commands)
    .findLast((one) => one.line <= line && one.marks?.keys !== undefined)?.marks?.keys;
  return keys?.length === 0 ? undefined : keys;
}

function planChapter(chapter: Chapter, commandsPerStep: number): ChapterPlan {
  const cutter = new ScreenCutter(findDecidingCommand(chapter), commandsPerStep);
  const asked = chapter.sections.findIndex(({ kind }) => kind === 'predict');
  const explanations = explanationsOf(chapter);
  let before: readonly StepScreen[] = [];
  for (const [i, section] of chapter.sections.entries()) {
    if (section.kind === 'hints' || (i > asked && explanations.includes(section))) continue;
    if (i === asked) before = cutter.take();
    cutter.beginSection(i === asked ? null : section.heading);
    // A question contains the texts before it.
    for (const part of section.parts.slice(section.parts.findIndex(({ kind }) => kind === 'question') + 1)) {
      if (part.kind === 'text') cutter.addProse({ ...part, markdown: withoutLabTitle(part.markdown) });
      if (part.kind === 'block') cutter.addBlock(part.block.commands, part.block.mark === 'fix', i < asked);
    }
  }
  const after = cutter.finish();
  if (asked < 0) {
    const first = Math.max(0, after.findIndex(hasCommands));
    const lead = listProse(after.slice(0, first));
    return { intro: [], opening: [], lead, screens: joinProse(after.slice(first)) };
  }
  const [first, end] = [Math.max(0, before.findIndex(hasCommands)), before.findLastIndex(hasCommands) + 1];
  return {
    intro: listProse(before.slice(0, first)),
    opening: joinProse(before.slice(first, end)),
    lead: listProse(before.slice(end)),
    screens: limitScreens(joinProse(markAnswer(after)), maxToAnswer),
  };
}

function hasCommands(screen: StepScreen): boolean {
  return commandsOfScreen(screen).length > 0;
}

function listProse(screens: readonly StepScreen[]): readonly ProseItem[] {
  return screens.flatMap(({ items }) => items.filter((item) => item.kind === 'text'));
}

/** The last command whose result the answers read. There is none if the author has marked a point. */
function findDecidingCommand(chapter: Chapter): CommandLine | undefined {
  const answers = chapter.question?.answers ?? [];
  const read = new Set(answers.flatMap(({ expression }) => fieldsInWord(expression)));
  const commands = blocksOf(chapter)
    .flatMap((block) => block.commands)
    .filter(({ line }) => line > (answers[0]?.line ?? 0));
  if (commands.some(({ marks }) => marks?.point !== undefined)) return undefined;
  return commands.findLast((command) => keptNames(command).some((name) => read.has(name)));
}

/** Without a point, the answers read the cluster as the last command has left it. */
function markAnswer(screens: readonly StepScreen[]): readonly StepScreen[] {
  const point = screens.findIndex((screen) => screen.point !== null);
  const at = point >= 0 ? point : screens.findLastIndex(hasCommands);
  if (at < 0) return [...screens, { ...emptyStepScreen, point: '', isAnswer: true }];
  return screens.with(at, { ...screens[at]!, point: screens[at]!.point ?? '', isAnswer: true });
}

/** Cuts prose and commands into screens, in the order of the file. */
class ScreenCutter {
  readonly #deciding: CommandLine | undefined;
  readonly #commandsPerStep: number;
  #screens: StepScreen[] = [];
  #heading: string | null = null;
  /** Set-up that waits for the next step. */
  #waiting: StepScreenItem[] = [];
  /** The items that the last screen can still take. A check with a comment closes a step for all but further checks. */
  #takes: 'prose' | 'commands' | 'checks' | 'nothing' = 'nothing';
  #output: readonly string[] | undefined;

  constructor(deciding: CommandLine | undefined, commandsPerStep: number) {
    this.#deciding = deciding;
    this.#commandsPerStep = commandsPerStep;
  }

  beginSection(heading: string | null): void {
    this.#heading = heading;
    this.#takes = 'nothing';
  }

  addProse(item: ProseItem): void {
    if (item.markdown === '') return;
    if (this.#takes !== 'prose') this.#screens.push({ ...emptyStepScreen, heading: this.#heading });
    this.#takes = 'prose';
    this.#extend([item]);
  }

  addBlock(commands: readonly CommandLine[], isFix: boolean, isOpening: boolean): void {
    let isSetUp = false;
    this.#output = undefined;
    for (const command of commands) {
      const { marks } = command;
      const sentence = marks?.sentence ?? command.comment ?? '';
      const isRemark = isSetUp && nameOfCommand(command) === 'expect';
      if ((sentence !== '' && !isRemark) || marks?.isSetUp || marks?.point !== undefined) {
        isSetUp = marks?.isSetUp === true && marks.point === undefined;
        this.#output = undefined;
      }
      this.#output = marks?.output ?? this.#output;
      const isBareStart = isOpening && sentence === '' && nameOfCommand(command) === 'up';
      if (isSetUp || isBareStart) this.#addSetUp(command);
      else this.#addCommand(command, isFix);
    }
  }

  take(): readonly StepScreen[] {
    return this.#screens.splice(0);
  }

  /** Set-up at the end joins the last step, whose picture still shows the cluster before it. */
  finish(): readonly StepScreen[] {
    const at = this.#screens.findLastIndex(hasCommands);
    const last = this.#screens[at];
    if (last !== undefined) this.#screens[at] = { ...last, items: [...last.items, ...this.#waiting] };
    else if (this.#waiting.length > 0) this.#beginStep();
    return this.take();
  }

  #addSetUp(command: CommandLine): void {
    if (command.marks?.isSetUp && command.comment !== null)
      this.#waiting.push({ kind: 'set-up', text: command.comment });
    this.#waiting.push({ kind: 'command', command, isFolded: true });
    this.#takes = 'nothing';
  }

  #addCommand(command: CommandLine, isFix: boolean): void {
    const { marks } = command;
    const sentence = marks?.sentence ?? command.comment ?? '';
    const name = nameOfCommand(command);
    const isTold = sentence !== '' || marks?.point !== undefined;
    const isHelper =
      ['wait', 'sleep', 'down'].includes(name) || (name === 'status' && keptNames(command).length > 0);
    const isFolded = name === 'expect' || (isHelper && !isTold && marks?.output === undefined);
    if (name === 'down' && isFolded) return this.#addSetUp(command);
    if (this.#isNewStep(command, isFolded, isTold)) this.#beginStep();
    const last = this.#screens.at(-1)!;
    const point = marks?.point ?? last.point ?? (command === this.#deciding ? '' : null);
    if (sentence !== '') this.#extend([{ kind: 'sentence', text: sentence }]);
    this.#extend([{ kind: 'command', command, isFolded, output: this.#output }], {
      point,
      isFix: isFix || last.isFix,
      isTextOnly: marks?.isTextOnly === true || last.isTextOnly,
      pictureLine: command.line,
    });
    if ((isFolded && isTold) || command === this.#deciding) this.#takes = 'checks';
  }

  #isNewStep(command: CommandLine, isFolded: boolean, isTold: boolean): boolean {
    if (this.#takes === 'prose' || this.#takes === 'nothing') return true;
    const { items, point } = this.#screens.at(-1)!;
    if (isFolded) return point !== null && command.marks?.point !== undefined;
    if (
      point === null &&
      items.every((item) => item.kind === 'set-up' || (item.kind === 'command' && item.isFolded))
    )
      return false;
    const shown = items.filter((item) => item.kind === 'command' && !item.isFolded).length;
    // A reset would wipe out what the picture of this step has to show.
    return (
      isTold ||
      this.#takes === 'checks' ||
      shown >= this.#commandsPerStep ||
      nameOfCommand(command) === 'reset'
    );
  }

  #beginStep(): void {
    this.#screens.push({ ...emptyStepScreen, heading: this.#heading, items: this.#waiting.splice(0) });
    this.#takes = 'commands';
  }

  #extend(items: readonly StepScreenItem[], change: Partial<StepScreen> = {}): void {
    const last = this.#screens.pop()!;
    this.#screens.push({ ...last, ...change, items: [...last.items, ...items] });
  }
}
