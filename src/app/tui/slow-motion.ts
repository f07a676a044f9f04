import type { Film, FilmState } from '../observe/motion/film.ts';
import type { Happening } from '../observe/motion/happenings.ts';
import { identifyWrite, waitingPosition, type Traveller } from '../observe/motion/under-way.ts';

/** One frame of slow motion, for the picture. */
export interface PictureMoment extends Pick<FilmState, 'seen' | 'logShifts'> {
  readonly travellers: readonly Traveller[];
  /** The happenings of this frame: one, or several messages that travel at the same time. */
  readonly happenings: readonly Happening[];
  /** It is the answer to a write that no other node has yet. */
  readonly isOnlyCopy: boolean;
  /** The number of the last of these happenings, from 1, and the number of all. */
  readonly number: number;
  readonly total: number;
}

/** The time between two frames while something moves. */
export const motionFrameMs = 60;
/** A whole film takes at most `filmMs`, and a beat at most `beatMs`. A message gets twice the time of other happenings. */
const filmMs = 2400;
const beatMs = 400;
/** More happenings than these would pass too fast to be seen. */
export const maxHappenings = 24;

/** `REPLAB_MOTION=off` lets nothing move by itself. */
export function wantsMotion(env: NodeJS.ProcessEnv): boolean {
  return !/^(?:off|0|no|false)$/i.test(env['REPLAB_MOTION'] ?? '');
}

/** The happenings from `from` up to `to`, which share the screen. */
interface Beat {
  readonly from: number;
  readonly to: number;
  readonly weight: number;
}

/** Turns a film into frames. The elapsed time is always an argument. */
export class SlowMotion {
  readonly durationMs: number;
  readonly #film: Film;
  readonly #beats: readonly Beat[];
  readonly #weight: number;
  readonly #states = new Map<number, FilmState>();

  constructor(film: Film) {
    this.#film = film;
    this.#beats = listBeats(film.happenings);
    this.#weight = this.#beats.reduce((sum, { weight }) => sum + weight, 0);
    this.durationMs = Math.min(filmMs, this.#weight * beatMs);
  }

  get total(): number {
    return this.#film.happenings.length;
  }

  /** Null after the end. */
  momentAt(elapsedMs: number): PictureMoment | null {
    let left = (Math.max(0, elapsedMs) / this.durationMs) * this.#weight;
    for (const { from, to, weight } of this.#beats) {
      if (left < weight) return this.#show(from, to, left / weight);
      left -= weight;
    }
    return null;
  }

  /** One happening alone, by its number from 1. Its message stands on its link. */
  momentOf(number: number): PictureMoment {
    const { kind } = this.#film.happenings[number - 1]!;
    return this.#show(number - 1, number, kind === 'arrive' ? 0.5 : 1);
  }

  /** The frames of a whole play, one for each `motionFrameMs`. */
  listMoments(): readonly PictureMoment[] {
    const length = Math.floor(this.durationMs / motionFrameMs);
    return Array.from({ length }, (_, i) => this.momentAt(i * motionFrameMs)!);
  }

  /** While a message travels, the nodes are as they were before its arrival. */
  #show(from: number, to: number, progress: number): PictureMoment {
    const happenings = this.#film.happenings.slice(from, to);
    const first = happenings[0]!;
    const done = 'message' in first ? from : to;
    const { seen, logShifts, standing } = this.#stateAfter(done);
    const moving = happenings.flatMap((one) =>
      'message' in one ? [moveMessage(one, standing, progress)] : [],
    );
    return {
      seen,
      logShifts,
      travellers: [...moving, ...standing.filter((one) => !moving.some((other) => sharesWrite(one, other)))],
      happenings,
      isOnlyCopy: first.kind === 'answer' && this.#film.isOnlyAtOrigin(first.command, done),
      number: to,
      total: this.total,
    };
  }

  #stateAfter(done: number): FilmState {
    const state = this.#states.get(done) ?? this.#film.stateAfter(done);
    this.#states.set(done, state);
    return state;
  }
}

function moveMessage(
  { kind, message }: Extract<Happening, { readonly message: unknown }>,
  standing: readonly Traveller[],
  progress: number,
): Traveller {
  if (kind === 'leave') return { message, position: progress * waitingPosition, state: 'moving' };
  if (kind === 'lose')
    return { message, position: Math.min(0.5, progress), state: progress < 0.5 ? 'moving' : 'lost' };
  const start = standing.find((one) => sharesWrite(one, { message }))?.position ?? 0;
  return { message, position: start + (1 - start) * progress, state: 'moving' };
}

function sharesWrite(
  { message: a }: Pick<Traveller, 'message'>,
  { message: b }: Pick<Traveller, 'message'>,
): boolean {
  const ids = new Set(b.writes.map((one) => identifyWrite(one, b.shard)));
  return a.from === b.from && a.to === b.to && a.writes.some((one) => ids.has(identifyWrite(one, a.shard)));
}

/** A long film plays its last commands. One command with very many messages plays its first ones. */
function listBeats(happenings: readonly Happening[]): readonly Beat[] {
  const starts = happenings.flatMap(({ kind }, i) => (i === 0 || kind === 'request' ? [i] : []));
  const first = starts.find((i) => happenings.length - i <= maxHappenings) ?? starts.at(-1)!;
  const beats: Beat[] = [];
  for (let i = first; i < Math.min(happenings.length, first + maxHappenings); i += 1) {
    const [one, open] = [happenings[i]!, beats.at(-1)];
    if (open !== undefined && travelsWith(one, happenings.slice(open.from, i)))
      beats[beats.length - 1] = { ...open, to: i + 1 };
    else beats.push({ from: i, to: i + 1, weight: 'message' in one ? 2 : 1 });
  }
  return beats;
}

/** Messages share a beat if they do the same on different links, and none of them can have caused another. */
function travelsWith(one: Happening, others: readonly Happening[]): boolean {
  if (!('message' in one)) return false;
  const { from, to, sentMs, class: name } = one.message;
  return others.every(
    (other) =>
      'message' in other &&
      other.kind === one.kind &&
      other.message.class === name &&
      (other.message.from !== from || other.message.to !== to) &&
      (other.message.to !== from || sentMs <= other.atMs),
  );
}
