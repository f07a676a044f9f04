/** Opens what the address names, connects the controls, and runs the clock. `page.html` has the elements. */
import { messageOf } from '../../../lib/text.ts';
import { tag, type MarkupChild } from '../../page/markup.ts';
import { describeMoment } from '../caption.ts';
import { examples, type Example } from '../examples.ts';
import type { Moment } from '../moment.ts';
import { Player } from '../player.ts';
import { formatSetup, parseSetup, StoryError } from '../setup.ts';
import { createStory, decodeLink, encodeLink, withoutTiming, type Story } from '../story.ts';
import { judgeTask, startTask, type PlayTask } from '../task.ts';
import { fill, find } from './dom.ts';
import { closeMenu, connectMenu, isMenuOpen } from './menu.ts';
import {
  drawGoals,
  drawScript,
  drawSettings,
  drawSteps,
  drawTask,
  drawTaskVerdict,
  updateSteps,
} from './panels.ts';
import { Stage } from './stage.ts';

/** The build takes them from the lab files. */
declare const playTasks: readonly PlayTask[];

const version = document.body.dataset['version']!;
const query = new URLSearchParams(location.search);
/** The first screen of the site shows only the drawing, and plays it again and again. */
const isEmbedded = query.has('embed');
const prefersStill = matchMedia('(prefers-reduced-motion: reduce)').matches;
const replayAfterMs = 6000;

const slider = find('.timeline input[type=range]') as HTMLInputElement;
const heartbeats = find('.timeline input[type=checkbox]') as HTMLInputElement;
const speed = find('.speed') as HTMLSelectElement;
const gallery = find('.gallery') as HTMLSelectElement;

let player: Player;
let stage: Stage;
let task: PlayTask | null = null;
/** The example that is shown, until the visitor changes it. */
let example: Example | undefined;
let isPaused = false;
let lastTickMs = 0;
let restedMs = 0;

document.body.classList.toggle('embedded', isEmbedded);
drawGallery();
openAddress();
if (isEmbedded) rewind();
if (query.has('end') || (isEmbedded && prefersStill)) seek(Infinity);
connectControls();
requestAnimationFrame(tick);

function openAddress(): void {
  // The site has a copy of this page for each task.
  const text = location.hash.slice(1) || (document.body.dataset['opens'] ?? '');
  const link = new URLSearchParams(text);
  example = examples.find(({ name }) => name === link.get('example'));
  const namedTask = playTasks.find(({ name }) => name === link.get('task'));
  try {
    if (namedTask !== undefined) open(startTask(namedTask), namedTask);
    else if (example !== undefined || text === '') open(example?.story ?? createStory(''));
    else {
      const { story, notice } = decodeLink(text, version);
      open(story);
      tell(notice);
    }
  } catch (error) {
    open(createStory(''));
    tell(`This link cannot be played. ${messageOf(error)}`);
  }
  gallery.value = namedTask === undefined && example === undefined ? '' : text;
}

function open(story: Story, openedTask: PlayTask | null = null): void {
  closeMenu();
  player = new Player(story, heartbeats.checked);
  stage = new Stage(story.setup);
  task = openedTask;
  document.body.classList.toggle('has-task', task !== null);
  // A task is about the order of its commands, so it offers no others.
  find('.stage').inert = isEmbedded || task !== null;
  drawSettings(story.setup);
  if (task !== null) {
    drawTask(task);
    player.seek(Infinity);
  }
  showStory();
}

function showStory(): void {
  tell(null);
  drawSteps(player.recording);
  drawScript(player.recording);
  isPaused = false;
  draw();
}

/**
 * Keeps the story in the address. After `pushState`, the browser's Back button returns to the story before. The address of
 * a task stays, so that a reload begins it again.
 */
function saveAddress(how: 'pushState' | 'replaceState'): void {
  if (task !== null) return;
  example = undefined;
  gallery.value = '';
  history[how](null, '', `${location.pathname}#${encodeLink(player.recording.story, version)}`);
}

function tell(notice: string | null): void {
  fill(find('.notice'), notice);
}

/** Shows the message of a StoryError that `change` throws. */
function attempt(change: () => void): void {
  try {
    change();
  } catch (error) {
    if (!(error instanceof StoryError)) throw error;
    tell(error.message);
  }
}

function give(line: string): void {
  const before = player.recording.story.steps.length;
  player.act(line);
  const hasDiscarded = player.recording.steps.length <= before;
  saveAddress(hasDiscarded || example !== undefined ? 'pushState' : 'replaceState');
  showStory();
  // A dropped message takes the focus with it.
  if (document.activeElement === document.body) find('.play').focus({ preventScroll: true });
}

function answerTask({ setUp, maxCommands }: PlayTask, line: string): void {
  if (player.recording.steps.length - setUp.length >= maxCommands)
    throw new StoryError(`This task allows ${maxCommands} commands. Start again.`);
  player.enqueue(line);
  showStory();
  find('.view').scrollIntoView({ block: 'nearest' });
}

/** Another mode or size begins a new story. Another setting plays the same commands again, to show what it changes. */
function changeSetting({ name, value }: HTMLInputElement): void {
  const { setup, steps } = player.recording.story;
  // If the change is refused, the controls show the old settings again.
  drawSettings(setup);
  const isNewCluster = name === 'mode' || name === 'nodes';
  const kept = isNewCluster ? `--mode ${setup.mode} --nodes ${setup.nodes}` : formatSetup(setup);
  const story = { setup: parseSetup(`${kept} --${name} ${value}`), steps: isNewCluster ? [] : steps };

  const hasDrop = story.steps.some(({ line }) => line.startsWith('drop '));
  open(hasDrop ? withoutTiming(story) : story);
  saveAddress('pushState');
  if (hasDrop)
    tell(
      'Other settings cause other messages, so the commands now play without their timing and dropped messages.',
    );
}

function startAgain(): void {
  const { setup } = player.recording.story;
  open(task === null ? { setup, steps: [] } : startTask(task), task);
  saveAddress('pushState');
}

/** The first screen of the site begins with the fault, because its visitors wait for no prelude. */
function rewind(): void {
  player.seekStep(1);
  draw();
}

function seek(positionMs: number): void {
  player.seek(positionMs);
  draw();
}

function togglePlaying(): void {
  isPaused = !isPaused && !player.isAtEnd;
  seek(player.isAtEnd ? 0 : player.positionMs);
}

function tick(nowMs: number): void {
  // A tab in the background gets no ticks, and goes on where it was.
  const elapsedMs = Math.min(nowMs - lastTickMs, 250);
  lastTickMs = nowMs;
  restedMs = player.isAtEnd ? restedMs + elapsedMs : 0;
  // What a visitor is about to choose has to stand still.
  const isChoosing =
    isMenuOpen() || document.querySelector('.message:focus-visible, .stage button:active') !== null;
  if (!isPaused && !isChoosing && !player.isAtEnd) seek(player.positionMs + elapsedMs * Number(speed.value));
  else if (isEmbedded && !prefersStill && !isPaused && restedMs > replayAfterMs) rewind();
  requestAnimationFrame(tick);
}

function draw(): void {
  const { moment, pace, isAtEnd } = player;
  stage.draw(moment);
  updateSteps(moment);
  const { level, summary } = moment.frame.snapshot.health;
  fill(find('.health'), tag('b', { class: level }, { good: '●', caution: '▲', bad: '✕' }[level]), summary);
  if (task === null) fill(find('.caption'), drawCaption(moment));
  else void drawTaskState(task, moment);

  const seconds = `${((moment.atMs - moment.recording.startMs) / 1000).toFixed(2)} s`;
  slider.max = String(Math.ceil(pace.lengthMs));
  slider.value = isAtEnd ? slider.max : String(player.positionMs);
  slider.ariaValueText = `${seconds}, after step ${moment.steps.length}`;
  fill(find('.timeline .clock'), isAtEnd && moment.steps.at(-1)?.isCutShort !== true ? 'at rest' : seconds);
  fill(find('.play'), isAtEnd ? 'Replay' : isPaused ? 'Play' : 'Pause');
}

function drawCaption(moment: Moment): MarkupChild {
  const step = moment.steps.at(-1);
  if (task !== null && player.recording.steps.length === task.setUp.length)
    return 'Choose the first command.';
  if (player.recording.steps.length === 0)
    return 'Click a node to write, read or kill it, or a link to cut it.';
  if (step === undefined) return tag('b', {}, example?.title ?? '');

  if (player.isAtEnd && step.isCutShort)
    return 'The cluster does not come to rest, so the playground has stopped its clock.';
  // The first screen of the site has no controls with which to try anything.
  if (player.isAtEnd && example !== undefined)
    return isEmbedded ? example.lesson.replace(/ Now .*/, '') : example.lesson;
  return [step.command.kind !== 'drop' && tag('code', {}, step.line), describeMoment(moment)];
}

async function drawTaskState(shown: PlayTask, moment: Moment): Promise<void> {
  const { isAtEnd } = player;
  const caption = drawCaption(moment);
  const goals = await judgeTask(shown, moment.recording, moment.frame);
  if (shown !== task) return;

  drawGoals(goals);
  const hasUsedAll = moment.steps.length >= shown.setUp.length + shown.commands.length;
  fill(find('.caption'), (isAtEnd ? drawTaskVerdict(goals, hasUsedAll) : null) ?? caption);
}

function drawGallery(): void {
  const drawGroup = (label: string, kind: string, all: readonly Pick<PlayTask, 'name' | 'title'>[]) =>
    tag(
      'optgroup',
      { label },
      all.map(({ name, title }) => tag('option', { value: `${kind}=${name}` }, title)),
    );
  fill(
    gallery,
    tag('option', { value: '' }, 'Examples and tasks'),
    drawGroup('Examples', 'example', examples),
    drawGroup('Your turn', 'task', playTasks),
  );
}

function connectControls(): void {
  connectMenu(
    () => player.moment,
    (line) => attempt(() => give(line)),
  );
  addEventListener('hashchange', openAddress);
  gallery.addEventListener('change', () => (location.hash = gallery.value));
  find('form.settings').addEventListener('change', ({ target }) =>
    attempt(() => changeSetting(target as HTMLInputElement)),
  );
  find('.play').addEventListener('click', togglePlaying);
  find('.next').addEventListener('click', () => {
    isPaused = true;
    player.seekNextSentence();
    draw();
  });
  slider.addEventListener('input', () => {
    isPaused = true;
    seek(Number(slider.value));
  });
  slider.addEventListener('keydown', (event) => {
    const moveMs = { ArrowLeft: -200, ArrowRight: 200 }[event.key];
    if (moveMs === undefined) return;
    event.preventDefault();
    isPaused = true;
    seek(player.positionMs + moveMs);
  });
  heartbeats.addEventListener('change', () => {
    player.showBackground(heartbeats.checked);
    draw();
  });

  find('aside').addEventListener('click', ({ target }) => {
    const button = (target as Element).closest('button');
    const { command, step } = button?.dataset ?? {};
    if (command !== undefined) attempt(() => answerTask(task!, command));
    if (button?.className === 'again') startAgain();
    if (step === undefined) return;
    player.seekStep(Number(step));
    draw();
  });
  connectCopy('.share', () => location.href);
  connectCopy('.real button', () => find('.real pre').textContent);
}

function connectCopy(selector: string, readText: () => string): void {
  const button = find(selector);
  const label = button.textContent;
  button.addEventListener('blur', () => (button.textContent = label));
  button.addEventListener('click', () => {
    // A page from plain HTTP has no clipboard.
    Promise.resolve()
      .then(() => navigator.clipboard.writeText(readText()))
      .then(
        () => (button.textContent = 'Copied'),
        () =>
          tell('The browser does not allow copying. Select the text, or the address, and copy it yourself.'),
      );
  });
}
