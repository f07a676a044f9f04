import { motionSpeed, speedKeys } from '../../../watch/slow-motion.ts';
import type { LabKeyEffect, LabModel } from './model.ts';

/** A key, or several keys with the same effect. The footer and the handling of keys use these rows. */
export interface LabKey {
  readonly keys: readonly string[];
  /** The word in the footer while the key works; empty if the footer never shows the key. */
  readonly footer: string | ((model: LabModel) => string);
  /** The name of the key in the footer, if it is not one of `keys`. */
  label?(model: LabModel): string;
  /** Any other key first skips to the end of the slow motion. */
  readonly steersMotion?: true;
  applies(model: LabModel): boolean;
  press(model: LabModel): LabKeyEffect | null;
}

const letters = ['a', 'b', 'c', 'd'];

const isOpen = ({ page, state, chapter }: LabModel): boolean =>
  page === 'question' && chapter.question !== null && !state.isLocked;

const isOnStep = (model: LabModel): boolean => typeof model.page !== 'string' && model.isReady(model.page);

const toggled =
  (view: LabModel['view']) =>
  (model: LabModel): null => {
    model.view = model.view === view ? 'step' : view;
    model.scroll = 0;
    return null;
  };

const scrolled =
  (by: (room: number) => number) =>
  (model: LabModel): null => {
    const from = Math.min(model.scroll, model.scrollMax);
    model.scroll = Math.min(model.scrollMax, Math.max(0, from + by(Math.max(1, model.size.rows - 5))));
    return null;
  };

const hasFilm = (model: LabModel): boolean => model.motion.hasFilm && model.view !== 'details';

/** A step without room for its picture gives it the whole screen. */
const moved =
  (move: (motion: LabModel['motion']) => void) =>
  (model: LabModel): null => {
    if (!model.isPictureShown) model.view = 'picture';
    move(model.motion);
    return null;
  };

const canTry = (model: LabModel): boolean => !model.state.playing && model.reachedLine !== null;

const always = (): boolean => true;

/** The keys in the order of the footer. */
export const labKeys: readonly LabKey[] = [
  {
    keys: ['enter', 'right', 'space', 'esc'],
    footer: 'skip',
    label: () => 'Enter',
    applies: ({ motion }) => motion.moment !== undefined,
    press: moved((motion) => motion.skip()),
  },
  ...speedKeys.map((key, i): LabKey => ({
    keys: [key],
    footer: i === 0 ? () => motionSpeed.label : '',
    label: () => '- +',
    steersMotion: true,
    applies: ({ motion }) => motion.isPlaying,
    press: moved(() => motionSpeed.press(key)),
  })),
  {
    keys: ['left', 'b', 'backspace', 'delete'],
    footer: 'message before',
    steersMotion: true,
    applies: ({ motion }) => motion.isPaused,
    press: moved((motion) => motion.step(-1)),
  },
  { keys: ['enter'], footer: describeNext, label: () => 'Enter', applies: canGoOn, press: next },
  {
    keys: ['right', 'space'],
    footer: '',
    applies: (model) => canGoOn(model) && model.page !== 'end',
    press: next,
  },
  ...letters.map((letter, i): LabKey => ({
    keys: [letter],
    footer: i === 0 ? 'answer' : '',
    label: ({ chapter }) => `a-${letters[(chapter.question?.answers.length ?? 1) - 1]!}`,
    applies: (model) => isOpen(model) && i < model.chapter.question!.answers.length,
    press(model) {
      model.change({ choice: i });
      return null;
    },
  })),
  {
    keys: ['s'],
    footer: 'skip',
    applies: (model) => isOpen(model) && !model.state.playing,
    press(model) {
      model.change({ choice: null, isLocked: true });
      return 'play';
    },
  },
  {
    keys: ['h'],
    footer: 'hint',
    applies: ({ page, state, hints }) => page === 'question' && state.hints < hints.length,
    press(model) {
      model.change({ hints: model.state.hints + 1 });
      model.scroll = Number.MAX_SAFE_INTEGER;
      return null;
    },
  },
  // The footer names Left, because `b` is an answer at an open question.
  { keys: ['left', 'b', 'backspace', 'delete'], footer: 'back', applies: canGoBack, press: back },
  { keys: ['m'], footer: 'replay', applies: hasFilm, press: moved((motion) => motion.replay()) },
  {
    keys: ['n'],
    steersMotion: true,
    footer: ({ motion }) => (motion.isPaused ? 'next message' : 'by message'),
    applies: hasFilm,
    press: moved((motion) => motion.step(1)),
  },
  {
    keys: ['w'],
    footer: 'what if',
    applies: canTry,
    press: () => 'what-if',
  },
  {
    keys: ['w'],
    footer: '',
    applies: (model) => !canTry(model),
    press(model) {
      // A second cluster would take processor time from a run whose checks depend on timing.
      model.notice = model.state.playing
        ? 'The commands of the lab are still running. Press w again when they have ended.'
        : 'No cluster has run yet. Press w at a step.';
      return null;
    },
  },
  {
    keys: ['d'],
    footer: ({ view }) => (view === 'details' ? 'fold' : 'details'),
    applies: isOnStep,
    press: toggled('details'),
  },
  {
    keys: ['p'],
    footer: ({ view }) => (view === 'picture' ? 'text' : 'picture'),
    applies: isOnStep,
    press: toggled('picture'),
  },
  { keys: ['o'], footer: 'open page', applies: ({ state }) => state.seen !== null, press: () => 'open-page' },
  {
    keys: ['r'],
    footer: 'redo',
    applies: ({ state }) => state.seen !== null,
    press: () => 'play',
  },
  { keys: ['down', 'j'], footer: '', applies: always, press: scrolled(() => 1) },
  { keys: ['up', 'k'], footer: '', applies: always, press: scrolled(() => -1) },
  { keys: ['pagedown'], footer: '', applies: always, press: scrolled((room) => room) },
  { keys: ['pageup'], footer: '', applies: always, press: scrolled((room) => -room) },
  { keys: ['q'], footer: 'leave', applies: always, press: () => 'leave' },
  { keys: ['ctrl-c'], footer: '', applies: always, press: () => 'interrupt' },
  { keys: ['ctrl-z'], footer: '', applies: always, press: () => 'suspend' },
  { keys: ['ctrl-l'], footer: '', applies: always, press: () => 'redraw' },
];

/**
 * The first row for this key that applies. For example, `b` is an answer while a question is open, and later goes back.
 */
export function keyFor(model: LabModel, name: string): LabKey | null {
  return labKeys.find((key) => key.keys.includes(name) && key.applies(model)) ?? null;
}

function canGoOn(model: LabModel): boolean {
  const { page, pages, state, isMoreBelow } = model;
  if (isMoreBelow) return true;
  if (state.playing && (isOpen(model) || page === pages.at(-1))) return false;
  return page !== 'failure' && model.isReady(page);
}

function describeNext(model: LabModel): string {
  const { page, pages, state } = model;
  if (isOpen(model) && state.choice !== null) return 'lock and run';
  if (model.isMoreBelow) return 'read on';
  if (isOpen(model)) return 'run, once answered';
  if (page === 'end') return model.following ?? 'leave';
  return page === pages.at(-1) ? 'next question' : 'next';
}

/**
 * Scrolls to the end of the page, then goes to the next page. Before the run, the reader has to predict the answer or
 * skip the question.
 */
function next(model: LabModel): LabKeyEffect | null {
  const { page, pages, state, chapter, isMoreBelow } = model;
  const isDecided = chapter.question === null ? !isMoreBelow : state.choice !== null;
  if (page === 'question' && !state.isLocked && !state.playing && isDecided) {
    model.change({ isLocked: true });
    return 'play';
  }
  if (isMoreBelow) return scrolled((room) => room)(model);
  if (isOpen(model)) return null;
  if (page === 'intro' && !state.playing && state.steps.length === 0) return 'play';
  if (page === 'end') return model.following === null ? 'leave' : 'go-on';
  const following = pages[pages.indexOf(page) + 1];
  if (following === undefined) model.at += 1;
  model.show(following ?? model.pages[0]!);
  return null;
}

function canGoBack({ page, pages, at, state }: LabModel): boolean {
  return page !== pages[0] || (at > 0 && !state.playing);
}

function back(model: LabModel): null {
  const earlier = model.pages[model.pages.indexOf(model.page) - 1];
  if (earlier === undefined) model.at -= 1;
  // A reader who has come back to the lab has no run of the earlier chapters.
  model.show(earlier ?? model.pages.at(model.state.seen === null ? 0 : -1)!);
  return null;
}
