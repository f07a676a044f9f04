/** A story is a cluster and the commands that were given to it. `link.ts` writes it into the address. */
import { tryOr } from '../../../lib/try-or.ts';
import { isDrop, parseCommand } from './command.ts';
import { changeSetup, parseSetup, type Setup } from './setup.ts';

export interface Step {
  readonly line: string;
  /** The virtual time since the step before. Null: the step waits until the cluster is at rest. */
  readonly afterMs: number | null;
}

export interface Story {
  readonly setup: Setup;
  readonly steps: readonly Step[];
}

/** What the author of a story has written about it. An empty text was not given. */
export interface Annotation {
  readonly title: string;
  readonly note: string;
}

export const noAnnotation: Annotation = { title: '', note: '' };

/**
 * They bound the work that a link can cause. A step lasts until the cluster is at rest, but at most `stepMs`. The longest
 * story fits into a link in any script, although a character can take 12 characters there.
 */
export const storyLimits = {
  steps: 60,
  stepMs: 15_000,
  title: 80,
  note: 400,
  linkCharacters: 50_000,
} as const;

const defaultKey = 'fruit';

/** A story in which each command waits for the one before. `up`: the arguments of `replab up`. */
export function createStory(up: string, lines: readonly string[] = []): Story {
  return { setup: parseSetup(up), steps: lines.map((line) => ({ line, afterMs: null })) };
}

/** The one key that the story writes and reads. */
export function findKey(story: Story): string {
  return listKeys(story)[0] ?? defaultKey;
}

export function listKeys({ setup, steps }: Story): readonly string[] {
  const commands = steps.map(({ line }) => parseCommand(line, setup));
  return [...new Set(commands.flatMap((command) => ('key' in command ? command.key : [])))];
}

/** The commands alone. Times and numbers of messages hold only for the same settings. */
function withoutTiming({ setup, steps }: Story): Story {
  const commands = steps.filter(({ line }) => !isDrop(line, setup));
  return { setup, steps: commands.map(({ line }) => ({ line, afterMs: null })) };
}

/** A story after a change of its cluster. The notice says what the change has cost it. */
export interface ChangedStory {
  readonly story: Story;
  readonly notice: string | null;
}

/**
 * The story with one argument of `up` changed. Another mode begins a new story, and so does a size that the commands do not
 * fit. Throws StoryError if the settings conflict.
 */
export function withSetting(old: Story, name: string, value: string): ChangedStory {
  const story = { setup: changeSetup(old.setup, name, value), steps: old.steps };
  if (old.steps.length > 0 && (name === 'mode' || !hasValidCommands(story))) {
    const notice = "This cluster needs a new story. The browser's Back button returns to the old one.";
    return { story: { setup: story.setup, steps: [] }, notice };
  }

  const untimed = withoutTiming(story);
  if (untimed.steps.length === story.steps.length) return { story, notice: null };
  const notice =
    'Other settings cause other messages, so the commands now play without their timing and dropped messages.';
  return { story: untimed, notice };
}

function hasValidCommands(story: Story): boolean {
  return tryOr(() => listKeys(story), null) !== null;
}
