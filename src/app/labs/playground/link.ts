/**
 * A story as the part of an address after `#`. The simulator is deterministic, so the commands are all that a link needs.
 * In this one, n1 is killed 12 virtual ms after a write, while the copies are still under way:
 *
 *     #v=2&up=--mode+single-leader+--nodes+3&title=Too+soon&do=put+fruit+fig&do=12~kill+n1&outcome=1f3a9c
 *
 * `outcome` is a hash of the answers, the marks, and the last roles and values. A later version of the replicas may need other
 * times for the same work, and the hash shows whether that has changed the story. It comes last, so a link of format 2
 * without it was truncated. Links of 0.5.0 have their version in `v`, and no hash. A link written by hand needs neither.
 */
import { formatHash, hash48 } from '../../../lib/hash.ts';
import { count } from '../../../lib/text.ts';
import type { Recording } from './recording.ts';
import { formatSetup, parseSetup, StoryError } from './setup.ts';
import { listKeys, storyLimits, type Annotation, type Step, type Story } from './story.ts';

const format = '2';
const hashDigits = 6;

export interface Link {
  readonly story: Story;
  readonly annotation: Annotation;
  /** The hash of the outcome that the story had when the link was made. Null if the link has none. */
  readonly outcome: string | null;
  readonly isTruncated: boolean;
}

export function encodeLink(recording: Recording, { title, note }: Annotation): string {
  const { setup, steps } = recording.story;
  const link = new URLSearchParams({ v: format, up: formatSetup(setup) });
  if (title !== '') link.append('title', title);
  if (note !== '') link.append('note', note);
  for (const { line, afterMs } of steps) link.append('do', afterMs === null ? line : `${afterMs}~${line}`);
  link.append('outcome', hashOutcome(recording));
  return link.toString().replaceAll('%7E', '~');
}

/** A link at the end of a sentence, or in brackets, is often copied with the punctuation after it. `%E3%80%82` is `。`. */
export function readParameters(text: string): URLSearchParams {
  const endsInProse = /&(?:title|note)=[^&]*$/.test(text);
  return new URLSearchParams(endsInProse ? text : text.replace(/(?:[.,;:!?)\]]|%E3%80%82){1,3}$/, ''));
}

/** Throws StoryError. */
export function decodeLink(text: string): Link {
  if (text.length > storyLimits.linkCharacters)
    throw new StoryError(`It has more than ${storyLimits.linkCharacters} characters.`);
  const given = readParameters(text);
  const outcome = new RegExp(`^[0-9a-f]{${hashDigits}}`).exec(given.get('outcome') ?? '')?.[0] ?? null;
  const isTruncated = given.get('v') === format && outcome === null;
  // The last parameter of a truncated link may be incomplete, as `put fruit app` is for `put fruit apple`.
  const link = isTruncated ? new URLSearchParams([...given].slice(0, -1)) : given;

  if (!link.has('up'))
    throw new StoryError('It is truncated, or names no cluster and no example or task of this version.');
  if (link.getAll('do').length > storyLimits.steps)
    throw new StoryError(`It has more than ${storyLimits.steps} commands.`);
  const story = { setup: parseSetup(link.get('up')!), steps: link.getAll('do').map(decodeStep) };
  if (listKeys(story).length > 1) throw new StoryError('It uses several keys, and the playground has one.');

  const annotation = { title: link.get('title') ?? '', note: link.get('note') ?? '' };
  for (const part of ['title', 'note'] as const)
    if (annotation[part].length > storyLimits[part])
      throw new StoryError(`Its ${part} has more than ${storyLimits[part]} characters.`);
  return { story, annotation, outcome, isTruncated };
}

function decodeStep(text: string): Step {
  const [, ms, line = text] = /^(\d+)~(.*)$/s.exec(text) ?? [];
  if (Number(ms) > storyLimits.stepMs)
    throw new StoryError(`It has more than ${storyLimits.stepMs / 1000} seconds between two commands.`);
  return { line, afterMs: ms === undefined ? null : Number(ms) };
}

/** What a visitor has to know about a link that was played as `recording`. Null: it plays as its author saw it. */
export function findLinkWarning({ story, outcome, isTruncated }: Link, recording: Recording): string | null {
  if (isTruncated)
    return `This link is truncated, so the story may lack its end. It has ${count(story.steps.length, 'whole command')}.`;
  if (outcome === null || outcome === hashOutcome(recording)) return null;
  return 'This story has another outcome than when its link was made. The link was edited, or comes from another version of replab.';
}

/** It has no sentence and no time, because these may change while the story keeps its point. */
function hashOutcome({ steps, calls, frames }: Recording): string {
  const { verdicts, data, snapshot } = frames.at(-1)!;
  const facts = [
    steps.map(({ reply }, i) => [reply?.type, verdicts.get(i)?.mark]),
    calls.map(({ node, values }) => [node, values]),
    snapshot.nodes.map(({ id, state, role }) => [state === 'running' ? role : null, data[id]!.values]),
  ];
  return formatHash(hash48(JSON.stringify(facts))).slice(-hashDigits);
}
