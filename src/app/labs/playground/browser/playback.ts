/** Runs the clock of a player, connects the controls of the timeline, and redraws whatever depends on the moment. */
import { tag } from '../../../report/page/markup.ts';
import type { Moment } from '../moment.ts';
import { Player } from '../player.ts';
import { createStory, type Story } from '../story.ts';
import { describeCluster } from '../summary.ts';
import { fill, find } from './dom.ts';
import { isMenuOpen } from './menu.ts';
import { updateSteps } from './panels.ts';
import { Stage } from './stage.ts';

const slider = find('.timeline input[type=range]') as HTMLInputElement;
const heartbeats = find('.timeline input[type=checkbox]') as HTMLInputElement;
const speed = find('.speed') as HTMLSelectElement;

const arrowKeyMs = 200;
const repeatAfterMs = 6000;

export class Playback {
  player = new Player(createStory(''));
  /** The step from which the story plays again and again. Null: it stops at its end. */
  repeatsFrom: number | null = null;
  readonly #drawCaption: (moment: Moment) => void;
  #stage = new Stage(this.player.recording.story.setup);
  #isPaused = false;
  /** The visitor has come to this moment by the Step button. */
  #isStepping = false;
  #lastTickMs = 0;
  #restedMs = 0;

  constructor(drawCaption: (moment: Moment) => void) {
    this.#drawCaption = drawCaption;
    this.#connectTimeline();
    requestAnimationFrame((nowMs) => this.#tick(nowMs));
  }

  /** Whether the caption also names the messages of the protocol. */
  get showsProtocol(): boolean {
    return this.#isStepping || heartbeats.checked;
  }

  load(story: Story): void {
    this.player = new Player(story, heartbeats.checked);
    this.#stage = new Stage(story.setup);
  }

  resume(): void {
    this.#isPaused = false;
    this.seek(this.player.positionMs);
  }

  /** Stops a story that plays by itself, and ends its repetition. */
  stop(): void {
    this.repeatsFrom = null;
    this.#isPaused = true;
    this.draw();
  }

  seek(positionMs: number): void {
    this.#isStepping = false;
    this.player.seek(positionMs);
    this.draw();
  }

  seekStep(index: number): void {
    this.player.seekStep(index);
    this.draw();
  }

  #pauseAt(positionMs: number): void {
    this.#isPaused = true;
    this.seek(positionMs);
  }

  #connectTimeline(): void {
    find('.play').addEventListener('click', () => {
      const { isAtEnd, positionMs } = this.player;
      this.#isPaused = !this.#isPaused && !isAtEnd;
      this.seek(isAtEnd ? 0 : positionMs);
    });
    find('.next').addEventListener('click', () => {
      this.player.seekNextEvent();
      this.#isStepping = true;
      this.stop();
    });
    slider.addEventListener('input', () => this.#pauseAt(Number(slider.value)));
    slider.addEventListener('keydown', (event) => {
      const moveMs = { ArrowLeft: -arrowKeyMs, ArrowRight: arrowKeyMs }[event.key];
      if (moveMs === undefined) return;
      event.preventDefault();
      this.#pauseAt(this.player.positionMs + moveMs);
    });
    heartbeats.addEventListener('change', () => {
      this.player.showBackground(heartbeats.checked);
      this.draw();
    });
  }

  #tick(nowMs: number): void {
    requestAnimationFrame((nextMs) => this.#tick(nextMs));
    const { isAtEnd, positionMs } = this.player;
    // A tab in the background gets no ticks, and goes on where it was.
    const elapsedMs = Math.min(nowMs - this.#lastTickMs, 250);
    this.#lastTickMs = nowMs;
    this.#restedMs = isAtEnd ? this.#restedMs + elapsedMs : 0;

    // What a visitor is about to choose has to stand still.
    const isPointing = document.querySelector('.message:focus-visible, .stage button:active') !== null;
    if (this.#isPaused || isPointing || isMenuOpen()) return;
    if (!isAtEnd) this.seek(positionMs + elapsedMs * Number(speed.value));
    else if (this.repeatsFrom !== null && this.#restedMs > repeatAfterMs) this.seekStep(this.repeatsFrom);
  }

  draw(): void {
    const { moment, sentences, pace, isAtEnd, positionMs } = this.player;
    this.#stage.draw(moment);
    this.#drawCaption(moment);
    updateSteps(moment, sentences);
    const { level } = moment.frame.snapshot.health;
    const summary = describeCluster(moment.recording.story.setup, moment.frame);
    fill(find('.health'), tag('b', { class: level }, { good: '●', caution: '▲', bad: '✕' }[level]), summary);

    const seconds = `${((moment.atMs - moment.recording.startMs) / 1000).toFixed(2)} s`;
    slider.max = String(Math.ceil(pace.lengthMs));
    slider.value = isAtEnd ? slider.max : String(positionMs);
    slider.ariaValueText = `${seconds}, after step ${moment.steps.length}`;
    fill(find('.clock'), isAtEnd && moment.steps.at(-1)?.isCutShort !== true ? 'at rest' : seconds);
    (find('.play') as HTMLButtonElement).disabled = moment.recording.steps.length === 0;
    fill(find('.play'), isAtEnd ? 'Replay' : this.#isPaused ? 'Play' : 'Pause');
  }
}
