/** Opens what the address names, and changes the story at the visitor's commands. `page.html` has the elements. */
import { messageOf } from '../../../lib/text.ts';
import { tag, type MarkupChild } from '../../page/markup.ts';
import { describeMoment } from '../caption.ts';
import { examples, type Example } from '../examples.ts';
import type { Moment } from '../moment.ts';
import { formatSetup, parseSetup, StoryError } from '../setup.ts';
import { isDrop } from '../command.ts';
import { createStory, decodeLink, encodeLink, withoutTiming, type Story } from '../story.ts';
import { judgeTask, startTask, type PlayTask } from '../task.ts';
import { fill, find } from './dom.ts';
import { closeMenu, connectMenu } from './menu.ts';
import { drawGoals, drawScript, drawSettings, drawSteps, drawTask, drawTaskVerdict } from './panels.ts';
import { Playback } from './playback.ts';

/** The build takes them from the lab files. */
declare const playTasks: readonly PlayTask[];

const version = document.body.dataset['version']!;
const query = new URLSearchParams(location.search);
/** The first screen of the site shows only the drawing, and plays it again and again. */
const isEmbedded = query.has('embed');
const prefersStill = matchMedia('(prefers-reduced-motion: reduce)').matches;
const gallery = find('.gallery') as HTMLSelectElement;

const playback = new Playback((moment) => {
  if (task === null) fill(find('.caption'), drawCaption(moment));
  else void drawTaskState(task, moment);
});
let task: PlayTask | null = null;
/** The example that is shown, until the visitor changes it. */
let example: Example | undefined;

document.body.classList.toggle('embedded', isEmbedded);
drawGallery();
openAddress();
connectControls();
if (query.has('end') || (isEmbedded && prefersStill)) playback.seek(Infinity);
else if (isEmbedded) {
  // It begins with the fault, because a first screen has no time for a prelude.
  playback.repeatsFrom = 1;
  playback.seekStep(1);
}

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
  playback.load(story);
  task = openedTask;
  document.body.classList.toggle('has-task', task !== null);
  // A task is about the order of its commands, so it offers no others.
  find('.stage').inert = isEmbedded || task !== null;
  drawSettings(story.setup);
  if (task !== null) {
    drawTask(task);
    playback.player.seek(Infinity);
  }
  showStory();
}

function showStory(): void {
  tell(null);
  drawSteps(playback.player.recording);
  drawScript(playback.player.recording);
  playback.resume();
}

/**
 * Keeps the story in the address. After `pushState`, the browser's Back button returns to the story before. The address of
 * a task stays, so that a reload begins it again.
 */
function saveAddress(how: 'pushState' | 'replaceState'): void {
  if (task !== null) return;
  example = undefined;
  gallery.value = '';
  history[how](null, '', `${location.pathname}#${encodeLink(playback.player.recording.story, version)}`);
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
  const { player } = playback;
  const before = player.recording.story.steps.length;
  player.act(line);
  const hasDiscarded = player.recording.steps.length <= before;
  saveAddress(hasDiscarded || example !== undefined ? 'pushState' : 'replaceState');
  showStory();
  // A dropped message takes the focus with it.
  if (document.activeElement === document.body) find('.play').focus({ preventScroll: true });
}

function answerTask({ setUp, maxCommands }: PlayTask, line: string): void {
  const { player } = playback;
  if (player.recording.steps.length - setUp.length >= maxCommands)
    throw new StoryError(`This task allows ${maxCommands} commands. Start again.`);
  player.enqueue(line);
  showStory();
  find('.view').scrollIntoView({ block: 'nearest' });
}

/** Another mode or size begins a new story. Another setting plays the same commands again, to show what it changes. */
function changeSetting({ name, value }: HTMLInputElement): void {
  const { setup, steps } = playback.player.recording.story;
  // If the change is refused, the controls show the old settings again.
  drawSettings(setup);
  const isNewCluster = name === 'mode' || name === 'nodes';
  const kept = isNewCluster ? `--mode ${setup.mode} --nodes ${setup.nodes}` : formatSetup(setup);
  const story = { setup: parseSetup(`${kept} --${name} ${value}`), steps: isNewCluster ? [] : steps };

  const hasDrop = story.steps.some(({ line }) => isDrop(line, setup));
  open(hasDrop ? withoutTiming(story) : story);
  saveAddress('pushState');
  if (hasDrop)
    tell(
      'Other settings cause other messages, so the commands now play without their timing and dropped messages.',
    );
}

function startAgain(): void {
  const { setup } = playback.player.recording.story;
  open(task === null ? { setup, steps: [] } : startTask(task), task);
  saveAddress('pushState');
}

function drawCaption(moment: Moment): MarkupChild {
  const { player } = playback;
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
  const { isAtEnd } = playback.player;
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
    () => playback.player.moment,
    (line) => attempt(() => give(line)),
  );
  addEventListener('popstate', openAddress);
  gallery.addEventListener('change', () => (location.hash = gallery.value));
  find('form.settings').addEventListener('change', ({ target }) =>
    attempt(() => changeSetting(target as HTMLInputElement)),
  );
  find('aside').addEventListener('click', ({ target }) => {
    const button = (target as Element).closest('button');
    const { command, step } = button?.dataset ?? {};
    if (command !== undefined) attempt(() => answerTask(task!, command));
    if (button?.className === 'again') startAgain();
    if (step !== undefined) playback.seekStep(Number(step));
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
