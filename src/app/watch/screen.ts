import { dirname } from 'node:path';
import type { WatchedCluster } from './watched.ts';
import type { ViewName } from '../text/view-names.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { LiveObserver } from './observe/live-observer.ts';
import { isUnchanged } from './observe/motion/compare-snapshots.ts';
import { followCaption } from './caption.ts';
import { chooseLoadCommand } from './keys/client-keys.ts';
import { type DiffReader, createDiffReader } from './diff-reader.ts';
import { follow } from './feed.ts';
import { type CommandEnd, ScreenModel } from './model.ts';
import { OnTerminal, sizeOf } from './on-terminal.ts';
import type { ScreenIo } from '../cli/screen-io.ts';
import { Renderer } from './renderer.ts';
import type { KeyEffect } from './view-state.ts';
import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { quoteWord } from '../../lib/shell-words.ts';
import { plain } from '../../lib/style.ts';
import { formatEventNumber } from '../text/event-number.ts';

/**
 * Shows a cluster until the user leaves, the cluster ends or the signal aborts. Returns a text that says why the screen
 * has closed. Gives the terminal back before it returns or throws.
 */
export async function showScreen(screen: WatchedCluster, io: ScreenIo): Promise<string> {
  using cluster = screen.cluster;
  const { options } = screen;
  const snapshot = await cluster.freshSnapshot();
  const model = new ScreenModel({
    kind: cluster.kind,
    snapshot,
    view: options.view as ViewName,
    ascii: options.ascii,
    called: io.called,
    size: sizeOf(io.stdout),
    nowMs: performance.now(),
    // A user who asks for few frames wants a calm screen.
    hasMotion: io.hasMotion && options.everyMs <= 500,
  });
  return await new Screen(screen, io, model, snapshot).show();
}

class Screen {
  readonly #screen: WatchedCluster;
  readonly #model: ScreenModel;
  readonly #stage: Renderer;
  readonly #diffs: DiffReader;
  readonly #terminal: OnTerminal<string>;
  readonly #io: ScreenIo;
  readonly #observer: LiveObserver;
  /** The newest snapshot of all shards. */
  #whole: Snapshot;
  /** Presses of `l` wait for each other, so that the second one stops the load that the first one starts. */
  #loadToggles: Promise<void> = Promise.resolve();

  constructor(screen: WatchedCluster, io: ScreenIo, model: ScreenModel, whole: Snapshot) {
    this.#whole = whole;
    this.#screen = screen;
    this.#io = io;
    this.#model = model;
    this.#stage = new Renderer(model, screen.options.everyMs, (effect) => this.#carryOut(effect));
    this.#terminal = new OnTerminal(io, this.#stage, (size) => {
      model.resize(size);
      this.#stage.changed(true);
    });
    this.#observer = new LiveObserver(screen.cluster, {
      seen: (observation) => {
        model.observed(observation, performance.now());
        this.#stage.changed();
      },
      failed: (error) => this.#terminal.fail(error),
    });
    this.#diffs = createDiffReader(screen.cluster, (diff) => {
      model.compared(diff);
      this.#stage.changed();
    });
  }

  async show(): Promise<string> {
    const { captionFile } = this.#screen;
    const captions =
      captionFile === null ? undefined : followCaption(captionFile, (text) => this.#showCaption(text));
    try {
      return await this.#terminal.show(() => {
        void this.#follow();
        this.#lookCloser();
      });
    } finally {
      clearInterval(captions);
      this.#stage.stop();
      this.#diffs.stop();
      this.#observer.stop();
    }
  }

  #showCaption(caption: string): void {
    if (caption === this.#model.state.caption) return;
    this.#model.setCaption(caption);
    this.#stage.changed(true);
  }

  async #follow(): Promise<void> {
    const { snapshot } = this.#model.seen;
    try {
      await follow(this.#screen.cluster, snapshot, this.#screen.options.everyMs, {
        event: (event) => {
          this.#model.add([event]);
          this.#stage.changed();
        },
        snapshot: (now) => {
          const isUrgent = !isUnchanged(this.#whole, now);
          this.#whole = now;
          this.#model.receive(now, performance.now());
          this.#stage.changed(isUrgent);
          this.#lookCloser();
        },
        silent: (ms) => {
          this.#model.silent(ms);
          this.#stage.changed();
        },
      });
      this.#terminal.end(`watch ended, because the cluster ${this.#screen.cluster.name} has ended`);
    } catch (error) {
      this.#terminal.fail(error);
    }
  }

  #carryOut(effect: KeyEffect | null): void {
    this.#lookCloser();
    if (effect === null) return;
    switch (effect.kind) {
      case 'move':
        return;
      case 'run':
        return void this.#run(effect.words);
      case 'complete':
        return void this.#complete().catch((error: unknown) => this.#terminal.fail(error));
      case 'toggle-load':
        this.#loadToggles = this.#loadToggles.then(() => this.#toggleLoad());
        return;
      case 'leave': {
        // Without the name, `down` would end the user's own cluster instead of that of a lab.
        const { name } = this.#screen.cluster;
        return this.#terminal.end(
          `The cluster ${name} goes on.\n\`replab status -c ${name}\` shows it.\n\`replab down -c ${name}\` ends it.`,
        );
      }
      default:
        return this.#terminal.carryOut(effect.kind);
    }
  }

  /** The cluster of a lab has a state directory of its own. */
  async #complete(): Promise<void> {
    const { name, dir } = this.#screen.cluster;
    await this.#model.editors.command.complete((line) => this.#io.complete(line, ['-c', name], dirname(dir)));
    this.#stage.changed(true);
  }

  async #run(words: readonly string[]): Promise<void> {
    const { cluster, options } = this.#screen;
    const run = this.#model.began(
      formatCommandLine(this.#io.called, words, options.named ? cluster.name : null),
      words,
    );
    this.#stage.changed(true);
    this.#model.ended(run, await invoked(this.#screen, words));
    this.#stage.changed(true);
  }

  /** Asks the supervisor which loads run, because the screen has only the newest events, and a snapshot lists no loads. */
  async #toggleLoad(): Promise<void> {
    // If the supervisor is gone, the feed reports that.
    const answer = await this.#screen.cluster.request('loads', {}).catch(() => null);
    if (answer === null) return;
    const running = answer.loads.map(({ id }) => id);
    await this.#run(chooseLoadCommand(this.#model.scene(), running));
  }

  /** Reads the contents of the nodes while a view shows them, or when they have diverged. */
  #lookCloser(): void {
    const { snapshot } = this.#model.seen;
    const { view, zoomed } = this.#model.state;
    // The first line of every view counts the lost writes that only an observation shows.
    this.#observer.follow(this.#whole, this.#model.showsValues);
    const isShown = view === 'keys' && !zoomed;
    if (isShown || snapshot.divergence.state === 'diverged') this.#diffs.poll(snapshot);
  }
}

/** The time limit of commands that keys run, because a command must not run unnoticed behind the screen. */
const longest = '30s';

/** Runs a command line for the cluster on the screen, unless it names another one. */
async function invoked(
  { cluster, invoke }: Pick<WatchedCluster, 'cluster' | 'invoke'>,
  words: readonly string[],
): Promise<CommandEnd> {
  const globals = ['-c', cluster.name, '--timeout', longest, '-q'];
  const warnings: string[] = [];
  const {
    exit,
    out,
    err,
    document,
    error: printed,
  } = await invoke([...globals, ...words], {
    unattended: true,
    warn: (sentence) => void warnings.push(sentence),
  });
  const {
    error,
    found,
    values = [],
    event,
  } = (document ?? {}) as {
    readonly error?: Extract<CommandEnd, { ok: false }>['error'];
    readonly found?: boolean;
    readonly values?: readonly string[];
    readonly event?: number;
  };
  // The screen takes commands without the word replab.
  if (error !== undefined)
    return { ok: false, error: { ...error, fix: error.fix.replaceAll('`replab ', '`') } };
  // A command line that is not valid has no document.
  if (printed !== undefined && document === null && out === '') {
    const [what = '', ...fix] = linesOf(`${printed.what}\n${printed.why}\n${printed.fix}`);
    return { ok: false, error: { code: 'usage', what, fix: fix.join('  ') } };
  }
  if (found === true && values.length > 1)
    return { ok: true, exit, text: `${values.length} siblings: ${values.join(' | ')}` };
  // The screen shows no numbers of events.
  const hidden = event === undefined ? null : formatEventNumber(event, plain);
  const lines = linesOf(exit === exitCodes.ok ? out : out + err).filter((line) => line !== hidden);
  return { ok: true, exit, text: [...warnings, ...lines].join('\n') || nothingSaid(found) };
}

function linesOf(text: string): readonly string[] {
  return text.split('\n').flatMap((line) => line.trim() || []);
}

/** The text for a command that has printed nothing visible, such as an empty value. */
function nothingSaid(found: boolean | undefined): string {
  if (found === undefined) return 'done';
  return found ? '"" (empty)' : 'there is no such key';
}

/**
 * The command line that does the same in a shell. `called`: how command lines begin there. `cluster`: the cluster that
 * the command line has to name; null if none.
 */
export function formatCommandLine(called: string, words: readonly string[], cluster: string | null): string {
  const end = words.indexOf('--');
  const options = words.slice(0, end < 0 ? words.length : end);
  const isNamed = options.some((word) => /^(-c|--cluster(=|$))/.test(word));
  // `-c` comes first, because after the words it could belong to an inner command line, such as that of `expect-exit`.
  const named = cluster === null || isNamed ? [] : ['-c', cluster];
  return [called, ...[...named, ...words].map(quoteWord)].join(' ');
}
