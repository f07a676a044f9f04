/** A story is a cluster and the commands that were given to it. `link.ts` writes it into the address. */
import { isDrop, parseCommand } from './command.ts';
import { formatSetup, parseSetup, StoryError, type Setup } from './setup.ts';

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

/**
 * The story with one argument of `up` changed, and a notice if that costs the story something. Another mode begins a new
 * story, and so does a size that the commands or the quorums do not fit. Throws StoryError if the settings conflict.
 */
export function withSetting(
  old: Story,
  name: string,
  value: string,
): { readonly story: Story; readonly notice: string | null } {
  const startAnew = (): ReturnType<typeof withSetting> => ({
    story: createStory(`--mode ${old.setup.mode} --nodes ${old.setup.nodes} --${name} ${value}`),
    notice:
      old.steps.length === 0
        ? null
        : "This cluster needs a new story. The browser's Back button returns to the old one.",
  });
  if (name === 'mode') return startAnew();

  const up =
    name === 'nodes'
      ? formatSetup({ ...old.setup, nodes: Number(value) })
      : `${formatSetup(old.setup)} --${name} ${value}`;
  try {
    const story = { setup: parseSetup(up), steps: old.steps };
    const untimed = withoutTiming(story);
    if (untimed.steps.length === story.steps.length) return { story, notice: null };
    const notice =
      'Other settings cause other messages, so the commands now play without their timing and dropped messages.';
    return { story: untimed, notice };
  } catch (error) {
    if (name === 'nodes' && error instanceof StoryError) return startAnew();
    throw error;
  }
}
