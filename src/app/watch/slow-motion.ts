import { listBeats, type Beat, type BeatSummary } from './observe/motion/beats.ts';
import type { Film, FilmState } from './observe/motion/film.ts';
import type { Happening } from './observe/motion/happenings.ts';
import { identifyWrite, waitingPosition, type Traveller } from './observe/motion/under-way.ts';

/** One frame of slow motion, for the picture. */
export interface PictureMoment extends Pick<FilmState, 'seen' | 'logs'> {
  readonly travellers: readonly Traveller[];
  /** The happenings of its beat. */
  readonly happenings: readonly Happening[];
  readonly summary: BeatSummary | undefined;
  /** It is the answer to a write that no other node has yet. */
  readonly isOnlyCopy: boolean;
  /** The number of its beat, from 1, and the number of all. */
  readonly number: number;
  readonly total: number;
}

/** The time between two frames while something moves. */
export const motionFrameMs = 60;
/** A beat has one sentence, which takes this long to read. */
const beatMs = 1500;
/** More happenings than these would keep a reader waiting for too long. Those of one beat count as one. */
export const maxHappenings = 24;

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

/** Turns a film into frames. The elapsed time is always an argument. */
export class SlowMotion {
  readonly durationMs: number;
  readonly #film: Film;
  readonly #beats: readonly Beat[];
  /** The index of the beat with which a play begins. */
  readonly #opening: number;
  readonly #states = new Map<number, FilmState>();

  /** `details`: the field `details` of a lab. */
  constructor(film: Film, details: readonly string[] = []) {
    this.#film = film;
    this.#beats = listBeats(film.happenings, details.includes('elections'));
    // A long film plays its last commands. One command with very many messages plays its first ones.
    const starts = this.#beats.flatMap(({ from, summary }, i) =>
      i === 0 || (film.happenings[from]!.kind === 'request' && summary === undefined) ? [i] : [],
    );
    this.#opening = starts.find((i) => this.total - i <= maxHappenings) ?? starts.at(-1) ?? 0;
    this.durationMs = Math.min(maxHappenings, this.total - this.#opening) * beatMs;
  }

  get total(): number {
    return this.#beats.length;
  }

  /** Null after the end. */
  momentAt(elapsedMs: number): PictureMoment | null {
    const beats = Math.max(0, elapsedMs) / beatMs;
    return beats * beatMs >= this.durationMs
      ? null
      : this.#show(this.#opening + Math.floor(beats), beats % 1);
  }

  /** A beat at rest, by its number from 1. Its messages stand on their links. */
  momentOf(number: number): PictureMoment {
    const { kind } = this.#film.happenings[this.#beats[number - 1]!.from]!;
    return this.#show(number - 1, kind === 'arrive' ? 0.5 : 1);
  }

  /** The frames of a whole play, one for each `motionFrameMs`. */
  listMoments(): readonly PictureMoment[] {
    const length = Math.floor(this.durationMs / motionFrameMs);
    return Array.from({ length }, (_, i) => this.momentAt(i * motionFrameMs)!);
  }

  /** While a message travels, the nodes are as they were before its arrival. */
  #show(index: number, progress: number): PictureMoment {
    const { from, to, summary } = this.#beats[index]!;
    const happenings = this.#film.happenings.slice(from, to);
    const first = happenings[0]!;
    const done = 'message' in first ? from : to;
    const { seen, logs, standing } = this.#stateAfter(done);
    const moving = happenings.flatMap((one) =>
      'message' in one && summary === undefined ? [moveMessage(one, standing, progress)] : [],
    );
    return {
      seen,
      logs,
      travellers: [...moving, ...standing.filter((one) => !moving.some((other) => sharesWrite(one, other)))],
      happenings,
      summary,
      isOnlyCopy: first.kind === 'answer' && this.#film.isOnlyAtOrigin(first.command, done),
      number: index + 1,
      total: this.total,
    };
  }

  #stateAfter(done: number): FilmState {
    return this.#states.getOrInsertComputed(done, () => this.#film.stateAfter(done));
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
