/** A story is a cluster and the commands that were given to it. `link.ts` writes it into the address. */
import { isDrop, parseCommand } from './command.ts';
import { parseSetup, type Setup } from './setup.ts';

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
export function withoutTiming({ setup, steps }: Story): Story {
  const commands = steps.filter(({ line }) => !isDrop(line, setup));
  return { setup, steps: commands.map(({ line }) => ({ line, afterMs: null })) };
}
