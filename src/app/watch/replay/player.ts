import type { WatchedRun } from '../watched.ts';
import type { ViewName } from '../../text/view-names.ts';
import { ScreenModel, type ModelOptions } from '../model.ts';
import { ReplayTimeline } from './timeline.ts';
import {
  movePlayback,
  playPlayback,
  startPlayback,
  type PlaybackState,
  type PlaybackMove,
} from './playback.ts';

/** Keeps the model of a screen at the position of the playback. The elapsed time is always an argument. */
export class Player {
  readonly model: ScreenModel;
  readonly #timeline: ReplayTimeline;
  #playback: PlaybackState;

  constructor(
    { run, startMs, plays, options }: Omit<WatchedRun, 'kind' | 'stream'>,
    screen: Pick<ModelOptions, 'called' | 'size'>,
  ) {
    this.#timeline = new ReplayTimeline(run);
    this.#playback = startPlayback(startMs, plays);
    const snapshot = this.#timeline.snapshotAt(startMs);
    const view = options.view as ViewName;
    this.model = new ScreenModel({
      ...screen,
      kind: run.kind,
      snapshot,
      view,
      ascii: options.ascii,
      nowMs: startMs,
    });
    this.#show(this.#playback);
  }

  /** The replay waits while the help hides it. */
  get isPlaying(): boolean {
    return this.#playback.isPlaying && this.model.state.input.kind !== 'help';
  }

  move(move: PlaybackMove): void {
    this.#show(movePlayback(this.#playback, move, this.#timeline));
  }

  play(elapsedMs: number): void {
    if (this.isPlaying) this.#show(playPlayback(this.#playback, elapsedMs, this.#timeline));
  }

  #show(playback: PlaybackState): void {
    const { run, marks } = this.#timeline;
    this.#playback = playback;
    this.model.replace({ ...this.#timeline.seenAt(playback.atMs), replay: { run, marks, playback } });
  }
}
