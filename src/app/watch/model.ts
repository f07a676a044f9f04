import { forcibleErrors } from '../../cluster/control/errors/single-leader-errors.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { eachShard } from '../../model/shard-view.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { ViewName } from '../text/view-names.ts';
import type { ErrorDescription } from '../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { isSameEpisode, type Observation } from './observe/observation.ts';
import { eventRows } from './event-rows.ts';
import { frameOf, isSmall, type WatchFrame } from './frame.ts';
import { asciiGlyphs, unicodeGlyphs } from './glyphs.ts';
import { advance, hasSteadyWrites, isMoving, maxEvents, noHistory, remember } from './history.ts';
import { paste, press, type Editors } from './keys/input.ts';
import { LineEditor } from './keys/line-editor.ts';
import type { DiffView, Scene, SeenCluster, Size } from './scene.ts';
import { isMapDashboard } from './selection.ts';
import { initialState, type KeyEffect, type Said, type ViewState } from './view-state.ts';
import type { ClientKind } from '../../cluster/client/client-rules.ts';
import { LiveMotion } from './live-motion.ts';
import { motionSpeed, speedKeys } from './slow-motion.ts';

export interface ModelOptions {
  readonly kind: ClientKind;
  readonly snapshot: Snapshot;
  readonly view: ViewName;
  readonly ascii: boolean;
  readonly called: string;
  readonly size: Size;
  /** The local time when the snapshot arrived, in ms. */
  readonly nowMs: number;
  /** Messages move by themselves. */
  readonly hasMotion?: boolean;
}

/** The result of a command that a key has run. */
export type CommandEnd =
  | { readonly ok: true; readonly exit: number; readonly text: string }
  | { readonly ok: false; readonly error: Pick<ErrorDescription, 'code' | 'what' | 'fix'> };

/** A running command: its text on the screen, and its words. */
export interface RunningCommand {
  readonly command: string;
  readonly words: readonly string[];
}

/**
 * The data of the screen: the state of the cluster, and the choices of the user. The local time is always an argument.
 */
export class ScreenModel {
  readonly editors: Editors = { command: new LineEditor(), filter: new LineEditor() };
  readonly #options: ModelOptions;
  #seen: SeenCluster;
  /** The state that a held view shows; null if the view is not held. */
  #held: SeenCluster | null = null;
  #state: ViewState;
  #size: Size;
  /** The difference between the local time and the time of the cluster. */
  #skewMs: number;
  #newest: RunningCommand | null = null;
  /** The number of buckets of history on the screen. */
  #buckets = 0;
  readonly #motion: LiveMotion;

  constructor(options: ModelOptions) {
    const { view, size, nowMs } = options;
    const [snapshot, ...others] = eachShard(options.snapshot) as [Snapshot, ...Snapshot[]];
    this.#options = options;
    this.#size = size;
    this.#motion = new LiveMotion(options.hasMotion === true);
    this.#skewMs = nowMs - snapshot.tMs;
    this.#state = initialState(view, snapshot.health.shards[0]?.writers[0] ?? snapshot.nodes[0]?.id ?? '');
    const history = remember(noHistory, snapshot, options.kind.descriptor.fields.picture);
    this.#seen = {
      snapshot,
      others,
      whole: options.snapshot,
      history,
      wires: history.network!.wires,
      events: [],
      diff: { kind: 'none' },
      nowMs: snapshot.tMs,
      silentMs: null,
    };
  }

  get seen(): SeenCluster {
    return this.#seen;
  }

  get state(): ViewState {
    return this.#state;
  }

  receive(whole: Snapshot, nowMs: number): void {
    const [snapshot, ...others] = eachShard(whole) as [Snapshot, ...Snapshot[]];
    this.#skewMs = nowMs - snapshot.tMs;
    const history = remember(this.#seen.history, snapshot, this.#options.kind.descriptor.fields.picture);
    const { wires } = history.network!;
    if (hasSteadyWrites({ history, nowMs: snapshot.tMs })) {
      this.#motion.forget();
      // The long answer to an earlier command would take the rows of the graphs.
      if (!hasSteadyWrites(this.#seen) && this.#state.said?.text.includes('\n'))
        this.#state = { ...this.#state, said: null };
    }
    const nowSeen = { snapshot, others, whole, history, wires, nowMs: snapshot.tMs, silentMs: null };
    this.#seen = { ...this.#seen, ...nowSeen, ...this.#motion.stateAt(nowMs) };
  }

  add(events: readonly ClusterEvent[]): void {
    const { view, scroll, filter, zoomed, paused } = this.#state;
    // If the user has scrolled to older events, these stay in place. A held view does not change anyway.
    const reads = view === 'events' && scroll > 0 && !zoomed && !paused;
    const rows = (): number => (reads ? eventRows(this.#seen.events, filter).length : 0);
    const before = rows();
    const all = [...this.#seen.events, ...events].slice(-maxEvents);
    this.#seen = { ...this.#seen, events: all };
    if (reads) this.#state = { ...this.#state, scroll: Math.max(1, scroll + rows() - before) };
  }

  /** Shows the state of another time of a recorded run. */
  replace(seen: SeenCluster): void {
    this.#seen = seen;
  }

  /** `nowMs` is the local time. */
  observed(now: Observation, nowMs = 0): void {
    const old = this.#seen.observed;
    if (hasSteadyWrites(this.#seen) || this.#isDashboard) this.#motion.forget();
    this.#motion.observed(now, nowMs);
    this.#seen = { ...this.#seen, ...this.#motion.stateAt(nowMs) };
    const isSame = old !== undefined && isSameEpisode(old.now, now);
    this.#seen = { ...this.#seen, observed: { now, before: isSame ? old?.before : old?.now } };
  }

  compared(diff: DiffView): void {
    this.#seen = { ...this.#seen, diff };
  }

  setCaption(caption: string): void {
    this.#state = { ...this.#state, caption };
  }

  /** Moves the time forward without a new snapshot. */
  tick(nowMs: number): void {
    const clusterMs = Math.max(this.#seen.nowMs, nowMs - this.#skewMs);
    const history = advance(this.#seen.history, clusterMs);
    this.#seen = { ...this.#seen, nowMs: clusterMs, history, ...this.#motion.stateAt(nowMs) };
  }

  /** For how long the supervisor has not answered; null while it does. */
  silent(ms: number | null): void {
    this.#seen = { ...this.#seen, silentMs: ms };
  }

  /** True if the screen changes although no new data arrive. */
  get isMoving(): boolean {
    // The time of a replay moves only with its playback.
    if (this.#seen.replay !== undefined) return false;
    if (this.#held !== null) return false;
    const { history, nowMs } = this.#seen;
    if (this.#isDashboard || hasSteadyWrites(this.#seen)) return true;
    return isMoving(history, nowMs, this.#buckets) || this.#motion.showsRate(this.#seen);
  }

  /** False if the values at the nodes need not be read, because the map would not show them. */
  get showsValues(): boolean {
    return !this.#isDashboard;
  }

  get #isDashboard(): boolean {
    return isMapDashboard({ ...this.#seen, state: this.#state });
  }

  /** True if a message moves in the picture, which needs frames in quick succession. */
  get hasMovingMessage(): boolean {
    const { view, zoomed } = this.#state;
    const showsBoxes = view === 'map' && !zoomed && !this.#isDashboard;
    return this.#held === null && showsBoxes && this.#motion.isMoving(this.#seen);
  }

  /** Handles a key. Returns the action that the caller has to carry out, or null. */
  press(name: string): KeyEffect | null {
    if (this.#seen.moment !== undefined && this.#state.input.kind === 'keys' && speedKeys.includes(name)) {
      motionSpeed.press(name);
      return null;
    }
    this.#motion.skip();
    this.#seen = { ...this.#seen, moment: undefined, omission: undefined };
    const { state, effect } = press(this.scene(), name, this.editors);
    if (state.paused !== this.#state.paused) this.#held = state.paused ? this.#seen : null;
    this.#state = state;
    return effect ?? null;
  }

  paste(text: string): void {
    this.#state = paste(this.scene(), text, this.editors);
  }

  resize(size: Size): void {
    this.#size = size;
  }

  /** Shows that a key has started a command. */
  began(command: string, words: readonly string[]): RunningCommand {
    this.#newest = { command, words };
    this.#say({ level: 'dim', command, text: this.#options.ascii ? '...' : '…' });
    return this.#newest;
  }

  /** Shows the result of a command. A success is not shown if a later command has already begun. */
  ended(run: RunningCommand, outcome: CommandEnd): void {
    const { command, words } = run;
    if (outcome.ok) {
      const { exit, text } = outcome;
      if (exit === exitCodes.ok) {
        if (run === this.#newest) this.#say({ level: 'good', command, text });
        return;
      }
      const level = exit === exitCodes.inconclusive ? 'caution' : 'bad';
      return this.#say({ level, command, text: `exit ${exit}: ${text}` });
    }
    const { code, what, fix } = outcome.error;
    this.#say({ level: 'bad', command, text: `${what} ${fix}` });
    // If the promotion would lose entries, the user has to confirm it.
    if (
      words[0] !== 'promote' ||
      !forcibleErrors.some((one) => one === code) ||
      this.#state.input.kind !== 'keys'
    )
      return;
    const question = `${what} Promote it all the same, and lose that?`;
    this.#state = { ...this.#state, input: { kind: 'ask', question, words: [...words, '--force'] } };
  }

  #say(said: Said): void {
    this.#state = { ...this.#state, said };
  }

  scene(): Scene {
    const { kind, ascii, called } = this.#options;
    const glyphs = ascii ? asciiGlyphs : unicodeGlyphs;
    const small = isSmall(this.#size);
    const state = this.#state;
    const { text, cursor, candidates } = this.editors[state.input.kind === 'filter' ? 'filter' : 'command'];
    const typed = { text, cursor, candidates };
    return { ...(this.#held ?? this.#seen), kind, state, typed, glyphs, ascii, called, small };
  }

  /** What the screen shows at this moment. */
  frame(): WatchFrame {
    const { frame, scrollMax, buckets } = frameOf(this.scene(), this.#size);
    this.#buckets = buckets;
    if (this.#state.scroll > scrollMax) this.#state = { ...this.#state, scroll: scrollMax };
    return frame;
  }
}
