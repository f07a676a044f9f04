/**
 * Plays a story in the simulator, ahead of the screen, and records it. The page then only draws a moment of the
 * recording. A command at the end continues the session, and one at an earlier moment replays the story up to there.
 *
 * After `isolate n1` under automatic failover, nothing moves for 1.5 s, and then an election begins. So the cluster counts
 * as *at rest* only after a quiet time that is longer than the default election timeout.
 */
import { describeEvent } from '../../../model/event-sentences/describe-event.ts';
import { isOneOf, type TraceEvent } from '../../../replication/events/event.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Turn } from '../../../verify/sim/turn.ts';
import { PlayCluster } from './cluster.ts';
import { parseCommand } from './command.ts';
import { readData } from './disks.ts';
import { PlayOperator } from './operator.ts';
import type { Frame, PlayedStep, Recording } from './recording.ts';
import type { Setup } from './setup.ts';
import { findKey, storyLimits, type Step, type Story } from './story.ts';
import { Traffic } from './traffic.ts';
import { judgeCalls, listConflicts } from './verdicts.ts';

const quietMs = 2500;
/** Enough for the first promotion, and for all nodes to hear each other. */
const startUpMs = 1000;
/** The playback shows the cluster for a moment before the first step. */
const firstStepMs = startUpMs + 500;

export function recordStory(story: Story): Recording {
  return new Session(story.setup).play(story.steps);
}

export class Session {
  readonly #setup: Setup;
  readonly #cluster: PlayCluster;
  readonly #operator: PlayOperator;
  readonly #traffic: Traffic;
  readonly #given: Step[] = [];
  readonly #steps: PlayedStep[] = [];
  readonly #frames: Frame[] = [];
  #key = '';
  /** The cluster may differ from the last frame. */
  #hasChanged = false;

  constructor(setup: Setup) {
    this.#setup = setup;
    this.#cluster = new PlayCluster(setup);
    const { world, mode } = this.#cluster;
    this.#traffic = new Traffic(world, mode, (node) => this.#operator.hasClient(node));
    this.#operator = new PlayOperator(this.#cluster, this.#traffic);
    world.watchers.push(this.#traffic, { turned: (turn) => this.#noteTurn(turn) });

    this.#operator.startCluster();
    world.run(startUpMs);
    this.#takeFrame();
  }

  /** Adds steps to the story, and runs until the cluster is at rest. Throws StoryError for a line that is no command. */
  play(steps: readonly Step[]): Recording {
    for (const step of steps) {
      if (step.afterMs === null) this.#runToRest();
      else this.#runUntil(() => (this.#steps.at(-1)?.atMs ?? startUpMs) + step.afterMs!);
      this.#begin(step);
    }
    this.#runToRest();

    return {
      story: { setup: this.#setup, steps: [...this.#given] },
      startMs: startUpMs,
      endMs: this.#now,
      steps: this.#steps,
      frames: this.#frames,
      flights: this.#traffic.flights,
      timeouts: this.#traffic.timeouts,
      calls: this.#operator.calls,
    };
  }

  get #now(): number {
    return this.#cluster.world.clock.now;
  }

  #begin(step: Step): void {
    const { line } = step;
    const command = parseCommand(line, this.#setup);
    const atMs = this.#now;
    const played: PlayedStep = {
      line,
      command,
      atMs,
      node: null,
      reply: null,
      events: [],
      activeUntilMs: atMs,
      isCutShort: false,
    };
    this.#given.push(step);
    this.#steps.push(played);
    this.#key = findKey({ setup: this.#setup, steps: this.#given });
    this.#traffic.noteCommand();

    played.node = this.#operator.carryOut(command, this.#steps.length - 1, (reply) => {
      played.reply = { ...reply, atMs: this.#now };
      this.#noteActivity();
    });
    this.#takeFrame();
  }

  #runToRest(): void {
    const last = this.#steps.at(-1);
    if (last === undefined) return this.#runUntil(() => firstStepMs);
    this.#runUntil(() => {
      const isAwaited = this.#steps.some(({ reply }) => reply === null);
      const restMs = isAwaited ? Infinity : Math.ceil(last.activeUntilMs) + quietMs;
      return Math.min(restMs, last.atMs + storyLimits.stepMs);
    });
    last.isCutShort = this.#now < last.activeUntilMs + quietMs;
  }

  /** Runs one event after another. Each event can put off the end, so `findEndMs` is asked again after it. */
  #runUntil(findEndMs: () => number): void {
    const { clock } = this.#cluster.world;
    for (let { lastMovedMs } = this.#traffic; clock.next(findEndMs());) {
      if (this.#traffic.lastMovedMs > lastMovedMs) this.#noteActivity();
      lastMovedMs = this.#traffic.lastMovedMs;
      if (this.#hasChanged) this.#takeFrame();
    }
    clock.skipTo(findEndMs());
    this.#takeFrame();
  }

  #noteActivity(): void {
    this.#hasChanged = true;
    const last = this.#steps.at(-1);
    if (last !== undefined) last.activeUntilMs = this.#now;
  }

  #noteTurn({ node, effects, before, after }: Turn): void {
    if (node.store.wrote() || before?.suspects.length !== after?.suspects.length) this.#hasChanged = true;
    for (const effect of effects) if (effect.type === 'trace') this.#noteEvent(node.id, effect.event);
  }

  #noteEvent(node: NodeId, traced: TraceEvent): void {
    const event = { ...traced, node, tMs: this.#now, seq: 0 };
    this.#cluster.observer.noteEvent?.(event);
    this.#hasChanged = true;

    // These events only repeat what the drawing and the answers show.
    if (isOneOf(event.name, 'config', 'subscribed', 'caught-up', 'write-unknown')) return;
    const text = describeEvent(event);
    const events = this.#steps.at(-1)?.events;
    if (events === undefined || events.some((earlier) => earlier.text === text)) return;
    events.push({ atMs: this.#now, node, name: event.name, text });
    this.#noteActivity();
  }

  #takeFrame(): void {
    const { world } = this.#cluster;
    const read = readData[this.#setup.mode];
    const frame: Frame = {
      atMs: this.#now,
      steps: this.#steps.length,
      snapshot: this.#cluster.takeSnapshot(),
      data: Object.fromEntries(world.ids.map((id) => [id, read(world.node(id).store, this.#key, world)])),
      verdicts: judgeCalls(this.#cluster, this.#operator.calls),
      conflicts: listConflicts(this.#cluster),
    };
    const last = this.#frames.at(-1);
    if (last?.atMs === frame.atMs && last.steps === frame.steps) this.#frames.pop();
    this.#frames.push(frame);
    this.#hasChanged = false;
  }
}
