/** Opens what the address names, connects the controls, and runs the clock. `page.html` has the elements. */
import { messageOf } from '../../../lib/text.ts';
import { tag } from '../../page/markup.ts';
import { examples } from '../examples.ts';
import { describeMoment, type Moment } from '../moment.ts';
import { Player } from '../player.ts';
import { StoryError } from '../setup.ts';
import { createStory, decodeLink, encodeLink, withoutTiming, type Story } from '../story.ts';
import { judgeTask, startTask, type PlayTask } from '../task.ts';
import { fill, find } from './dom.ts';
import { connectMenu, isMenuOpen } from './menu.ts';
import { drawGoals, drawScript, drawSettings, drawSteps, drawTask, updateSteps } from './panels.ts';
import { Stage } from './stage.ts';

/** The build takes them from the lab files. */
declare const playTasks: readonly PlayTask[];

const version = document.body.dataset['version']!;
const query = new URLSearchParams(location.search);
/** The first screen of the site shows only the drawing, and plays it again and again. */
const isEmbedded = query.has('embed');
const prefersStill = matchMedia('(prefers-reduced-motion: reduce)').matches;
const replayAfterMs = 4000;

const slider = find('.timeline input[type=range]') as HTMLInputElement;
const heartbeats = find('.timeline input[type=checkbox]') as HTMLInputElement;
const gallery = find('.gallery') as HTMLSelectElement;

let player: Player;
let stage: Stage;
let task: PlayTask | null = null;
let isPaused = false;
let lastTickMs = 0;
let restedMs = 0;

document.body.classList.toggle('embedded', isEmbedded);
drawGallery();
openAddress();
if (query.has('end') || (isEmbedded && prefersStill)) seek(Infinity);
connectControls();
requestAnimationFrame(tick);

function openAddress(): void {
  // The site has a copy of this page for each task.
  const text = location.hash.slice(1) || (document.body.dataset['opens'] ?? '');
  const link = new URLSearchParams(text);
  const example = examples.find(({ name }) => name === link.get('example'));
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
  gallery.value = '';
  history[how](null, '', `${location.pathname}#${encodeLink(player.recording.story, version)}`);
}

function tell(notice: string | null): void {
  fill(find('.notice'), notice);
}

function give(line: string): void {
  try {
    if (task === null) player.act(line);
    else if (player.recording.steps.length - task.setUp.length < task.maxCommands) player.enqueue(line);
    else throw new StoryError(`This task allows ${task.maxCommands} commands. Start again.`);
  } catch (error) {
    if (!(error instanceof StoryError)) throw error;
    return tell(error.message);
  }
  showStory();
  saveAddress('replaceState');
}

/** Another mode or size begins a new story. Another setting plays the same commands again, to show what it changes. */
function changeSetting({ name, value }: HTMLInputElement): void {
  const { setup, steps } = player.recording.story;
  if (name === 'mode' || name === 'nodes') {
    const mode = name === 'mode' ? value : setup.mode;
    const nodes = name === 'nodes' ? value : setup.nodes;
    open(createStory(`--mode ${mode} --nodes ${nodes}`));
  } else open(withoutTiming({ setup: { ...setup, options: { ...setup.options, [name]: value } }, steps }));
  saveAddress('pushState');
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
  // A visitor who is about to choose a message needs it to stand still.
  const isChoosing = isMenuOpen() || document.querySelector('.message:focus-visible') !== null;
  if (!isPaused && !isChoosing && !player.isAtEnd) seek(player.positionMs + elapsedMs);
  else if (isEmbedded && !prefersStill && !isPaused && restedMs > replayAfterMs) seek(0);
  requestAnimationFrame(tick);
}

function draw(): void {
  const { moment, pace, isAtEnd } = player;
  stage.draw(moment);
  updateSteps(moment);
  const { level, summary } = moment.frame.snapshot.health;
  fill(find('.health'), tag('b', { class: level }, { good: '●', caution: '▲', bad: '✕' }[level]), summary);
  const step = moment.steps.at(-1);
  fill(
    find('.caption'),
    step !== undefined && step.command.kind !== 'drop' && tag('code', {}, step.line),
    step === undefined ? invite() : describeMoment(moment),
  );

  const seconds = `${((moment.atMs - moment.recording.startMs) / 1000).toFixed(2)} s`;
  slider.max = String(Math.ceil(pace.lengthMs));
  slider.value = isAtEnd ? slider.max : String(player.positionMs);
  slider.ariaValueText = `${seconds}, after step ${moment.steps.length}`;
  fill(find('.timeline .clock'), isAtEnd ? 'at rest' : seconds);
  fill(find('.timeline button'), isAtEnd ? 'Replay' : isPaused ? 'Play' : 'Pause');
  if (task !== null) void judgeGoals(task, moment, isAtEnd);
}

function invite(): string {
  if (player.recording.steps.length > 0) return '';
  return task === null
    ? 'Click a node to write, read or kill it, or a link to cut it.'
    : 'Choose the first command.';
}

async function judgeGoals(judged: PlayTask, { recording, frame }: Moment, isFinal: boolean): Promise<void> {
  const goals = await judgeTask(judged, recording, frame);
  if (judged === task) drawGoals(goals, isFinal);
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
  connectMenu(() => player.moment, give);
  addEventListener('hashchange', openAddress);
  gallery.addEventListener('change', () => (location.hash = gallery.value));
  find('form.settings').addEventListener('change', ({ target }) => changeSetting(target as HTMLInputElement));
  find('.timeline button').addEventListener('click', togglePlaying);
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
    const { command, step } = (target as Element).closest('button')?.dataset ?? {};
    if (command !== undefined) give(command);
    if (step === undefined) return;
    player.seekStep(Number(step));
    draw();
  });
  find('.again').addEventListener('click', () => {
    open(task === null ? { ...player.recording.story, steps: [] } : startTask(task), task);
    saveAddress('pushState');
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
