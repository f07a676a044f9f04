/**
 * A story is a cluster and the commands that were given to it. The simulator is deterministic, so a story is all that a
 * link needs. In this one, n1 is killed 12 virtual ms after a write, while the copies are still under way:
 *
 *     #v=0.5.0-1f3a9c&up=--mode+single-leader+--nodes+3&do=put+fruit+fig&do=12~kill+n1
 */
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

/** They bound the work that a link can cause. A step lasts until the cluster is at rest, but at most `stepMs`. */
export const storyLimits = { steps: 60, stepMs: 15_000, linkCharacters: 8000 } as const;

const defaultKey = 'fruit';

/** A story in which each command waits for the one before. `up`: the arguments of `replab up`. */
export function createStory(up: string, lines: readonly string[] = []): Story {
  return { setup: parseSetup(up), steps: lines.map((line) => ({ line, afterMs: null })) };
}

/** The one key that the story writes and reads. */
export function findKey(story: Story): string {
  return listKeys(story)[0] ?? defaultKey;
}

function listKeys({ setup, steps }: Story): readonly string[] {
  const commands = steps.map(({ line }) => parseCommand(line, setup));
  return [...new Set(commands.flatMap((command) => ('key' in command ? command.key : [])))];
}

/** The commands alone. Times and numbers of messages hold only for the same replicas with the same settings. */
export function withoutTiming({ setup, steps }: Story): Story {
  const commands = steps.filter(({ line }) => !isDrop(line, setup));
  return { setup, steps: commands.map(({ line }) => ({ line, afterMs: null })) };
}

/** The part of the address after `#`. */
export function encodeLink({ setup, steps }: Story, version: string): string {
  const link = new URLSearchParams({ v: version, up: formatSetup(setup) });
  for (const { line, afterMs } of steps) link.append('do', afterMs === null ? line : `${afterMs}~${line}`);
  return link.toString().replaceAll('%7E', '~');
}

/** The releases whose timed links still play as they did, which `test/releases/playground.test.ts` checks. */
const releasedVersions: readonly string[] = ['0.5.0-b17674'];

/** Throws StoryError. A link of an unknown version gives its commands without their timing, and a notice that says so. */
export function decodeLink(
  text: string,
  version: string,
): { readonly story: Story; readonly notice: string | null } {
  if (text.length > storyLimits.linkCharacters)
    throw new StoryError(`It has more than ${storyLimits.linkCharacters} characters.`);
  const link = new URLSearchParams(text);
  if (!link.has('up')) throw new StoryError('It names no cluster, and no example or task of this version.');
  if (link.getAll('do').length > storyLimits.steps)
    throw new StoryError(`It has more than ${storyLimits.steps} commands.`);

  const story = { setup: parseSetup(link.get('up')!), steps: link.getAll('do').map(decodeStep) };
  if (listKeys(story).length > 1) throw new StoryError('It uses several keys, and the playground has one.');

  if ([version, ...releasedVersions].includes(link.get('v') ?? version)) return { story, notice: null };
  const notice =
    'This link is from another version of replab. Its commands are replayed one after another, without their timing and dropped messages, so the outcome may differ.';
  return { story: withoutTiming(story), notice };
}

function decodeStep(text: string): Step {
  const [, ms, line = text] = /^(\d+)~(.*)$/s.exec(text) ?? [];
  if (Number(ms) > storyLimits.stepMs)
    throw new StoryError(`It has more than ${storyLimits.stepMs / 1000} seconds between two commands.`);
  return { line, afterMs: ms === undefined ? null : Number(ms) };
}
