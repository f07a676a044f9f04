/** Opens what the address names, and changes the story at the visitor's commands. `page.html` has the elements. */
import { messageOf } from '../../../../lib/text.ts';
import { findFirstVariedStep, varyExample } from '../examples.ts';
import { decodeLink, encodeLink, findLinkWarning, readParameters } from '../link.ts';
import { StoryError } from '../setup.ts';
import {
  createStory,
  noAnnotation,
  storyLimits,
  withSetting,
  type Annotation,
  type Story,
} from '../story.ts';
import { startTask, type PlayTask } from '../task.ts';
import { drawCaption } from './caption.ts';
import { fill, find } from './dom.ts';
import { cards, drawGallery, findCard, markCard } from './gallery.ts';
import { closeMenu, connectMenu } from './menu.ts';
import type { Origin } from './origin.ts';
import { drawScript, drawSettings, drawSteps, drawTask } from './panels.ts';
import { Playback } from './playback.ts';

const query = new URLSearchParams(location.search);
/** The first screen of the site has the page in a frame, where it repeats its example until the visitor takes over. */
const isEmbedded = query.has('embed');
const prefersStill = matchMedia('(prefers-reduced-motion: reduce)').matches;
const titleField = find('[name=title]') as HTMLInputElement;
const noteField = find('[name=note]') as HTMLTextAreaElement;

const playback: Playback = new Playback((moment) => drawCaption(playback, moment, origin));
let origin: Origin = { kind: 'own' };

document.body.classList.toggle('embedded', isEmbedded);
titleField.maxLength = storyLimits.title;
noteField.maxLength = storyLimits.note;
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
  const parameters = readParameters(text || cards[0]!.link);
  const named = ['example', 'task'].map((kind) => `${kind}=${parameters.get(kind)}`);
  const opened = cards.find(({ link }) => named.includes(link))?.origin;
  setAnnotation(noAnnotation);

  if (opened?.kind === 'task') open(startTask(opened.task), opened);
  else if (opened?.kind !== 'example') openLink(text);
  else if (parameters.has('try')) {
    const { example } = opened;
    open(varyExample(example), { kind: 'variation', example });
    playback.seekStep(findFirstVariedStep(example));
  } else {
    open(opened.example.story, opened);
    // The visitor has not asked for the first example, so it must not move against their wish.
    if (text === '' && prefersStill) playback.seek(Infinity);
  }
}

function openLink(text: string): void {
  try {
    const link = decodeLink(text);
    setAnnotation(link.annotation);
    open(link.story, { kind: 'own' });
    tell(findLinkWarning(link, playback.player.recording));
  } catch (error) {
    open(createStory(''), { kind: 'own' });
    tell(`This link cannot be played. ${messageOf(error)}`);
  }
}

/** A card, or a button below the caption. It also opens the story that is shown already, from its beginning. */
function navigate(link: string): void {
  history.pushState(null, '', `${location.pathname}#${link}`);
  openAddress();
  scrollTo(0, 0);
}

function open(story: Story, opened: Origin): void {
  closeMenu();
  playback.load(story);
  origin = opened;
  document.body.classList.toggle('has-task', opened.kind === 'task');
  // A task is about the order of its commands, so it offers no others.
  find('.stage').inert = opened.kind === 'task';
  drawSettings(story.setup);
  if (opened.kind === 'task') {
    drawTask(opened.task);
    playback.player.seek(Infinity);
  }
  showStory();
}

function showStory(): void {
  tell(null);
  drawSteps(playback.player.recording);
  drawAnnotated();
  playback.resume();
}

function readAnnotation(): Annotation {
  return { title: titleField.value.trim(), note: noteField.value.trim() };
}

function setAnnotation({ title, note }: Annotation): void {
  titleField.value = title;
  noteField.value = note;
}

/** The parts of the page that have the title or the note. */
function drawAnnotated(): void {
  const annotation = readAnnotation();
  const card = findCard(origin);
  const variation = origin.kind === 'variation' && `Variation: ${origin.example.nowTry.label}`;
  markCard(origin);
  fill(find('.heading h2'), card?.question ?? annotation.title);
  fill(find('.heading p'), variation);
  fill(find('.story-note'), annotation.note);
  drawScript(playback.player.recording, annotation);
}

/**
 * Keeps the story in the address. The browser's Back button returns to a story that was opened, and with `keepsOld` to any
 * story that was replaced. The address of a task stays, so that a reload begins it again.
 */
function saveAddress({ keepsOld }: { readonly keepsOld: boolean }): void {
  if (origin.kind === 'task') return;
  const address = `${location.pathname}#${encodeLink(playback.player.recording, readAnnotation())}`;
  // The history of a frame is that of the page around it.
  if (isEmbedded) find('.leave').setAttribute('href', address.replace('#', '?end#'));
  else if (keepsOld || history.state !== 'edited') history.pushState('edited', '', address);
  else history.replaceState('edited', '', address);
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

/** A dropped message, or a button below the caption, takes the focus with it when it goes. */
function keepFocus(): void {
  if (document.activeElement === document.body) find('.play').focus({ preventScroll: true });
}

function give(line: string): void {
  const { player } = playback;
  const before = player.recording.story.steps.length;
  player.act(line);
  origin = { kind: 'own' };
  saveAddress({ keepsOld: player.recording.steps.length <= before });
  showStory();
  keepFocus();
}

function answerTask({ setUp, maxCommands }: PlayTask, line: string): void {
  const { player } = playback;
  if (player.recording.steps.length - setUp.length >= maxCommands)
    throw new StoryError(`This task allows ${maxCommands} commands. Start again.`);
  player.enqueue(line);
  showStory();
  find('.stage').scrollIntoView({ block: 'nearest' });
}

/** With a title or a note, an example becomes the visitor's own story. */
function annotate(): void {
  if ('example' in origin) origin = { kind: 'own' };
  saveAddress({ keepsOld: false });
  drawAnnotated();
  playback.draw();
}

/** Plays the same commands with another setting, to show what it changes. */
function changeSetting({ name, value }: HTMLInputElement | HTMLButtonElement): void {
  const old = playback.player.recording.story;
  // If the change is refused, the controls show the old settings again.
  drawSettings(old.setup);
  const { story, notice } = withSetting(old, name, value);
  open(story, { kind: 'replay' });
  saveAddress({ keepsOld: true });
  tell(notice);
}

function startAgain(): void {
  if (origin.kind === 'task') open(startTask(origin.task), origin);
  else open({ setup: playback.player.recording.story.setup, steps: [] }, { kind: 'own' });
  saveAddress({ keepsOld: true });
}

function connectControls(): void {
  connectMenu(
    () => playback.player.moment,
    (line) => attempt(() => give(line)),
  );
  // A click anywhere on the drawing takes over from an example.
  find('.stage').addEventListener('click', () => 'example' in origin && playback.stop());
  addEventListener('popstate', openAddress);
  find('form.settings').addEventListener('change', ({ target }) =>
    attempt(() => changeSetting(target as HTMLInputElement)),
  );
  find('.annotate').addEventListener('input', annotate);
  for (const panel of document.querySelectorAll('aside > details'))
    panel.addEventListener('toggle', () => panel.scrollIntoView({ block: 'nearest' }));
  find('main').addEventListener('click', pressControl);
  connectCopy('.share', () => location.href);
  connectCopy('.real button', () => find('.real pre').textContent);
}

/** The cards and the buttons beside the drawing say in a `data-` attribute what they do. */
function pressControl(event: MouseEvent): void {
  const control = (event.target as Element).closest<HTMLElement>('button, a');
  const { open: link, give: line, command, step } = control?.dataset ?? {};
  const opensTab = event.ctrlKey || event.metaKey || event.shiftKey;
  if (link !== undefined && !opensTab) {
    event.preventDefault();
    navigate(link);
  }
  if (line !== undefined) attempt(() => give(line));
  if (command !== undefined) attempt(() => origin.kind === 'task' && answerTask(origin.task, command));
  if (step !== undefined) playback.seekStep(Number(step));
  if (control?.matches('.next-steps [name]') === true)
    attempt(() => changeSetting(control as HTMLButtonElement));
  if (control?.className === 'again') startAgain();
  if (control?.isConnected === false) keepFocus();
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
