import packageJson from '../../../../package.json' with { type: 'json' };
import { hideSecrets } from '../../../lib/command-secrets.ts';
import { formatDuration } from '../../../lib/duration.ts';
import type { Observation } from '../../watch/observe/observation.ts';
import type { StoryCommand, StoryPart, TimeRange, Tone } from '../../report/page/page-data.ts';
import { formatWallTime, listFacts } from '../../report/facts.ts';
import type { LabPage } from '../../report/lab-page.ts';
import {
  blocksOf,
  chaptersOf,
  engineOfLab,
  explanationsOf,
  type Block,
  type Chapter,
  type CommandLine,
  type Lab,
  type LabPart,
} from '../lab.ts';
import type { ChapterResult } from '../player/lab-player.ts';
import type { LabStep } from './lab-run.ts';
import type { LessonDrawer } from '../player/lesson.ts';
import { blankOut, valueText } from '../parse/placeholders.ts';
import type { LabVerdict } from '../verdict.ts';
import { withoutLabTitle } from '../parse/lab-syntax.ts';

/** The facts about a run that are known only at its end. */
export interface LabEnding {
  readonly verdict: LabVerdict;
  /** The steps that did not pass. */
  readonly failures: readonly LabStep[];
  readonly measures: readonly { readonly name: string; readonly value: unknown }[];
  /** The answer that the reader chose in each chapter; null for none. */
  readonly predictions: readonly (number | null)[];
}

const maxOutputLetters = 4000;

/** Hides the secrets of a line with settings, a program, or a URL of the user's own. Other lines have only data. */
function hideSecretsOf(line: string, text = line): string {
  const hasSecrets = /\s--(?:env|config|program|setup)\b|^\W*(?:replab )?(?:sink|attach) /.test(line);
  return hasSecrets ? hideSecrets(line, text) : text;
}

function hideSecretsInPart(part: LabPart): LabPart {
  if (part.kind !== 'block') return part;
  const commands = part.block.commands.map((one) => ({ ...one, text: hideSecretsOf(one.text) }));
  return { ...part, block: { ...part.block, commands } };
}

/** Remembers what each line of a lab has done, for the page of the run. All maps are by the line in the lab's file. */
export class LabTranscript {
  readonly #lab: Lab;
  readonly #beganMs = Date.now();
  readonly #commands = new Map<number, { readonly step: LabStep; readonly during: TimeRange }>();
  readonly texts = new Map<number, string>();
  /** The right answers of a question, by the line of its first answer. */
  readonly answers = new Map<number, readonly number[]>();
  readonly observations = new Map<number, Observation | null>();

  constructor(lab: Lab) {
    const sections = lab.sections.map((one) => ({ ...one, parts: one.parts.map(hideSecretsInPart) }));
    this.#lab = { ...lab, sections };
  }

  /** The command has just ended. Returns its step as files may show it. */
  addCommand(ended: LabStep): LabStep {
    const step = { ...ended, text: hideSecretsOf(ended.text), said: hideSecretsOf(ended.text, ended.said) };
    const toMs = Date.now() + 1;
    // `url` and `env` print the cluster's password, which the reader needs, but the page does not.
    const said = /^(?:url|env)\b/.test(step.text) ? hideSecrets(step.said) : step.said;
    this.#commands.set(step.line, { step: { ...step, said }, during: { fromMs: toMs - step.ms - 2, toMs } });
    return step;
  }

  /** The page of the run as JSON. It has a lesson only with `draw`. */
  async formatPage(page: LabPage, { predictions }: LabEnding, draw?: LessonDrawer): Promise<string> {
    const lab = this.#lab;
    const steps = [...this.#commands.values()].map(({ step }) => step);
    const results = chaptersOf(lab).map((chapter) => this.#findResult(chapter));
    const lesson = await draw?.({ lab, steps, observations: this.observations, results, predictions });
    return JSON.stringify(lesson?.length ? { ...page, lesson } : page);
  }

  /** Null unless all commands have passed, and the question is decided. */
  #findResult(chapter: Chapter): ChapterResult | null {
    const { question } = chapter;
    const asked = question?.answers[0]!.line ?? 0;
    const right = question === null ? [] : this.answers.get(asked);
    const hasPassed = blocksOf(chapter)
      .flatMap(({ commands }) => commands)
      .every(({ line }) => this.#commands.get(line)?.step.verdict === 'passed');
    if (!hasPassed || right === undefined) return null;
    if (question !== null && question.isPlain !== true && right.length !== 1) return null;
    const after = explanationsOf(chapter)
      .filter(({ line }) => line > asked)
      .map(({ heading, parts }) => ({
        heading: heading!,
        text: parts.flatMap((part) => (part.kind === 'text' && this.texts.get(part.line)) || []).join('\n\n'),
      }));
    return { verdict: 'passed', right: right[0] ?? null, after, texts: this.texts };
  }

  describe({ verdict, failures, measures, predictions }: LabEnding, seed: number, again: string): LabPage {
    const lab = this.#lab;
    const story = chaptersOf(lab).flatMap(({ sections }, chapter) =>
      sections
        .filter(({ kind }) => kind !== 'hints')
        .flatMap(({ heading, parts }): readonly StoryPart[] => [
          ...(heading === null ? [] : [{ kind: 'heading' as const, text: heading }]),
          // A question contains the texts before it.
          ...parts
            .filter(({ kind }, i) => kind !== 'text' || i > parts.findIndex((one) => one.kind === 'question'))
            .flatMap((part) => this.#describePart(part, predictions[chapter] ?? null)),
        ]),
    );
    const measured = listFacts(
      Object.fromEntries(measures.map(({ name, value }) => [name, valueText(value)])),
    );
    const facts = listFacts({
      lab: lab.name,
      engine: engineOfLab(lab),
      began: formatWallTime(this.#beganMs),
      lasted: formatDuration(Date.now() - this.#beganMs),
      seed,
      version: packageJson.version,
    });
    const failed = failures.map(({ line, said }) => ({ name: `line ${line}`, value: said.slice(0, 300) }));
    return {
      schema: 'replab.lab-page/1',
      title: lab.engine === null ? lab.front.title : `${lab.front.title} (${lab.engine})`,
      verdict: { text: verdict, tone: toneOf(verdict) },
      facts: [...facts, ...failed],
      again: [again],
      scenes: this.#listScenes(),
      story:
        measured.length === 0
          ? story
          : [...story, { kind: 'heading', text: 'Measured' }, { kind: 'facts', facts: measured }],
    };
  }

  #describePart(part: LabPart, predicted: number | null): readonly StoryPart[] {
    if (part.kind === 'block')
      return [{ kind: 'commands', commands: part.block.commands.map((one) => this.#describeCommand(one)) }];
    if (part.kind === 'text') {
      const markdown =
        this.texts.get(part.line) ?? (part.condition === undefined ? blankOut(part.markdown) : '');
      const withoutTitle = withoutLabTitle(markdown);
      return withoutTitle === '' ? [] : [{ kind: 'text', markdown: withoutTitle }];
    }
    const { text, answers } = part.question;
    const right = this.answers.get(answers[0]!.line) ?? [];
    const judged = answers.map((one, i) => ({
      markdown: one.text,
      isRight: right.includes(i),
      isPredicted: i === predicted,
    }));
    return [{ kind: 'question', markdown: text, answers: judged }];
  }

  #describeCommand({ line, text, comment }: CommandLine): StoryCommand {
    const ran = this.#commands.get(line);
    if (ran === undefined)
      return { text, comment, output: '', result: 'not run', tone: 'plain', during: null };
    const { said, verdict } = ran.step;
    return {
      text,
      comment,
      output: said.length > maxOutputLetters ? `${said.slice(0, maxOutputLetters)}…` : said,
      result: verdict === 'passed' ? 'ok' : verdict,
      tone: toneOf(verdict),
      during: { ...ran.during, timeline: 0 },
    };
  }

  /** The commands before the first heading only prepare the cluster, so they are no scene. A repeated heading continues its scene. */
  #listScenes(): LabPage['scenes'] {
    const timesOf = ({ commands }: Block): readonly TimeRange[] =>
      commands.flatMap(({ line }) => this.#commands.get(line)?.during ?? []);
    const scenes: LabPage['scenes'][number][] = [];
    for (const { heading, parts } of this.#lab.sections) {
      const times = parts.flatMap((part) => (part.kind === 'block' ? timesOf(part.block) : []));
      if (heading === null || times.length === 0) continue;
      const { fromMs } = scenes.at(-1)?.title === heading ? scenes.pop()! : times[0]!;
      scenes.push({ title: heading, fromMs, toMs: times.at(-1)!.toMs });
    }
    return scenes;
  }
}

function toneOf(verdict: LabVerdict): Tone {
  if (verdict === 'passed') return 'good';
  return verdict === 'inconclusive' || verdict === 'interrupted' ? 'warn' : 'bad';
}
