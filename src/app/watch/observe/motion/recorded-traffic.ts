import {
  isFollowed,
  isUnderWay,
  type PassingMessage,
  type NodeTraffic,
} from '../../../../cluster/recording/traffic.ts';
import { findBoundary } from '../../../../lib/sorted.ts';
import { rateWindowMs, recordsLateMs, type SeenTraffic } from './seen-traffic.ts';

const windowMs = rateWindowMs + recordsLateMs;

/** Gives a replay the writes that were on the links at any time. */
export class RecordedTraffic {
  readonly #traffic: NodeTraffic;
  readonly #messages: readonly PassingMessage[];
  /** The messages that took longer than the window, in which a search by the time of sending would miss them. */
  readonly #slow: readonly PassingMessage[];

  constructor(traffic: NodeTraffic) {
    this.#traffic = traffic;
    this.#messages = traffic.messages.filter(isFollowed);
    this.#slow = this.#messages.filter((one) => isUnderWay(one, one.sentMs + windowMs));
  }

  /** The result has no arrival that came after `atMs`. */
  seenAt(atMs: number): SeenTraffic {
    const fromMs = atMs - windowMs;
    const { answers } = this.#traffic;
    const recent = this.#messages.slice(
      findBoundary(this.#messages, ({ sentMs }) => sentMs < fromMs),
      findBoundary(this.#messages, ({ sentMs }) => sentMs <= atMs),
    );
    const older = this.#slow.filter((one) => one.sentMs < fromMs && isUnderWay(one, fromMs));
    return {
      atMs,
      wholeFromMs: 0,
      messages: [...older, ...recent].map((one) =>
        isUnderWay(one, atMs) ? { ...one, arrivedMs: null, goneMs: null } : one,
      ),
      answers: answers.slice(
        findBoundary(answers, (one) => one.atMs < fromMs),
        findBoundary(answers, (one) => one.atMs <= atMs),
      ),
    };
  }
}
