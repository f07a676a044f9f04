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
/** A beat has one sentence, which takes this long to read. */
const beatMs = 1500;
/** More happenings than these would keep a reader waiting for too long. */
export const maxHappenings = 24;

/** `REPLAB_MOTION=off` lets nothing move by itself. */
export function wantsMotion(env: NodeJS.ProcessEnv): boolean {
  return !/^(?:off|0|no|false)$/i.test(env['REPLAB_MOTION'] ?? '');
}

const speeds = [0.5, 1, 2, 4] as const;

/** The keys that change the speed. `=` shares its key with `+`. */
export const speedKeys: readonly string[] = ['-', '+', '='];

/** The speed that the reader has chosen. It holds for all screens of the process, such as the labs of the tour. */
export const motionSpeed = {
  factor: 1,
  press(key: string): void {
    const next =
      key === '-' ? speeds.findLast((one) => one < this.factor) : speeds.find((one) => one > this.factor);
    this.factor = next ?? this.factor;
  },
  get label(): string {
    return `speed ${this.factor}x`;
  },
};

/** The happenings from `from` up to `to`, which share the screen. */
interface Beat {
  readonly from: number;
  readonly to: number;
}

/** Turns a film into frames. The elapsed time is always an argument. */
export class SlowMotion {
  readonly durationMs: number;
  readonly #film: Film;
  readonly #beats: readonly Beat[];
  readonly #states = new Map<number, FilmState>();

  constructor(film: Film) {
    this.#film = film;
    this.#beats = listBeats(film.happenings);
    this.durationMs = this.#beats.length * beatMs;
  }

  get total(): number {
    return this.#film.happenings.length;
  }

  /** Null after the end. */
  momentAt(elapsedMs: number): PictureMoment | null {
    const beats = Math.max(0, elapsedMs) / beatMs;
    const beat = this.#beats[Math.floor(beats)];
    return beat === undefined ? null : this.#show(beat.from, beat.to, beats % 1);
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

/** A write or a timeout of the step before can come just before the fault or the kill with which this step begins. */
function findOpening(happenings: readonly Happening[]): number {
  const index = happenings.findIndex(
    (one) => one.kind !== 'timeout' && !(one.kind === 'arrive' && one.isLate),
  );
  const first = happenings[index];
  return first?.kind === 'change' && first.changes.some(({ to }) => to === 'on' || to === 'off') ? index : 0;
}

/** A long film plays its last commands. One command with very many messages plays its first ones. */
function listBeats(happenings: readonly Happening[]): readonly Beat[] {
  const opening = findOpening(happenings);
  const starts = happenings.flatMap(({ kind }, i) =>
    i === opening || (i > opening && kind === 'request') ? [i] : [],
  );
  const first = starts.find((i) => happenings.length - i <= maxHappenings) ?? starts.at(-1)!;
  const beats: Beat[] = [];
  for (let i = first; i < Math.min(happenings.length, first + maxHappenings); i += 1) {
    const [one, open] = [happenings[i]!, beats.at(-1)];
    if (open !== undefined && travelsWith(one, happenings.slice(open.from, i)))
      beats[beats.length - 1] = { ...open, to: i + 1 };
    else beats.push({ from: i, to: i + 1 });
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
