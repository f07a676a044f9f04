/** The state of the page: a recorded story, and the position of its playback. */
import { uncapitalize } from '../../../lib/text.ts';
import { branchStory } from './actions.ts';
import { explainStep } from './explain-step.ts';
import { viewMoment, type Moment } from './moment.ts';
import { Pace } from './pace.ts';
import { describeProtocol } from './protocol-caption.ts';
import type { Recording } from './recording.ts';
import { Session } from './session.ts';
import { StoryError } from './setup.ts';
import { storyLimits, type Story } from './story.ts';

export class Player {
  recording: Recording;
  /** The caption of each step. */
  sentences: readonly string[];
  pace: Pace;
  /** In the time of the playback. */
  positionMs = 0;
  #session: Session;
  #showsBackground: boolean;

  constructor(story: Story, showsBackground = false) {
    this.#showsBackground = showsBackground;
    this.#session = new Session(story.setup);
    this.recording = this.#session.play(story.steps);
    this.sentences = explainSteps(this.recording);
    this.pace = new Pace(this.recording, this.sentences, showsBackground);
  }

  get moment(): Moment {
    return viewMoment(this.recording, this.#virtualMs, this.#showsBackground);
  }

  get isAtEnd(): boolean {
    return this.positionMs >= this.pace.lengthMs;
  }

  get #virtualMs(): number {
    return this.pace.toVirtual(this.positionMs);
  }

  seek(positionMs: number): void {
    this.positionMs = Math.max(0, Math.min(positionMs, this.pace.lengthMs));
  }

  /** Goes to the beginning of a step. */
  seekStep(index: number): void {
    this.seek(this.pace.toPlayback(this.recording.steps[index]!.atMs));
  }

  /** Goes on to the next command, message or event, and a little further, so that a message has left its node. */
  seekNextEvent(): void {
    const readCaption = (): string => `${this.moment.steps.length} ${describeProtocol(this.moment)}`;
    const caption = readCaption();
    while (!this.isAtEnd && readCaption() === caption) this.seek(this.positionMs + 50);
    if (this.moment.flights.some(({ isHeld }) => !isHeld)) this.seek(this.positionMs + 200);
  }

  showBackground(isShown: boolean): void {
    this.#showsBackground = isShown;
    this.#show(this.recording, this.#virtualMs);
  }

  /** Gives a command at the moment that is shown. The steps after this moment are discarded. */
  act(line: string): void {
    const story = branchStory(this.recording, this.#virtualMs, line);
    const step = story.steps.at(-1)!;
    requireRoom(story.steps.length);

    const continues = step.afterMs === null && story.steps.length > this.recording.steps.length;
    if (!continues) this.#session = new Session(story.setup);
    const recording = this.#session.play(continues ? [step] : story.steps);
    this.#show(recording, recording.steps.at(-1)!.atMs);
  }

  /** Gives a command after all others have been answered. The playback goes on where it is. */
  enqueue(line: string): void {
    requireRoom(this.recording.steps.length + 1);
    const virtualMs = this.#virtualMs;
    this.#show(this.#session.play([{ line, afterMs: null }]), virtualMs);
  }

  #show(recording: Recording, virtualMs: number): void {
    this.recording = recording;
    this.sentences = explainSteps(recording);
    this.pace = new Pace(recording, this.sentences, this.#showsBackground);
    this.seek(this.pace.toPlayback(virtualMs));
  }
}

function explainSteps(recording: Recording): readonly string[] {
  const sentences = recording.steps.map((_, i) => explainStep(recording, i));
  // If a caption did not change, the story would seem to stand still.
  return sentences.map((sentence, i) =>
    sentence === sentences[i - 1] ? `Again, ${uncapitalize(sentence)}` : sentence,
  );
}

function requireRoom(steps: number): void {
  if (steps > storyLimits.steps)
    throw new StoryError(
      `A story has at most ${storyLimits.steps} commands. Go back in time, or start again.`,
    );
}
