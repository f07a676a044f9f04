import type { ReplayResult } from '../../commands/command.ts';
import type { ViewName } from '../../commands/watch.ts';
import { ScreenModel, type ModelOptions } from '../model.ts';
import { ReplayTimeline } from './timeline.ts';
import {
  moveTransport,
  playTransport,
  startTransport,
  type TransportState,
  type TransportMove,
} from './position-line.ts';

/** Keeps the model of a screen at the position of the transport. The elapsed time is always an argument. */
export class Player {
  readonly model: ScreenModel;
  readonly #timeline: ReplayTimeline;
  #transport: TransportState;

  constructor(
    { run, startMs, plays, options }: Omit<ReplayResult, 'kind' | 'stream'>,
    screen: Pick<ModelOptions, 'called' | 'painter' | 'size'>,
  ) {
    this.#timeline = new ReplayTimeline(run);
    this.#transport = startTransport(startMs, plays);
    const snapshot = this.#timeline.snapshotAt(startMs);
    const view = options.view as ViewName;
    this.model = new ScreenModel({ ...screen, snapshot, view, ascii: options.ascii, nowMs: startMs });
    this.#show(this.#transport);
  }

  /** The replay waits while the help hides it. */
  get isPlaying(): boolean {
    return this.#transport.isPlaying && this.model.state.input.kind !== 'help';
  }

  move(move: TransportMove): void {
    this.#show(moveTransport(this.#transport, move, this.#timeline));
  }

  play(elapsedMs: number): void {
    if (this.isPlaying) this.#show(playTransport(this.#transport, elapsedMs, this.#timeline));
  }

  #show(transport: TransportState): void {
    const { run, marks } = this.#timeline;
    this.#transport = transport;
    this.model.replace({ ...this.#timeline.seenAt(transport.atMs), replay: { run, marks, transport } });
  }
}
