import type {
  AnyInput,
  Command,
  Context,
  Invoked,
  InvokeOptions,
  CommandResult,
  PrintedError,
} from './command.ts';
import { existsSync } from 'node:fs';
import { hideInJson, hidePasswords } from '../../lib/url-password.ts';
import { plain } from '../../lib/style.ts';
import type { Topic } from './topics.ts';
import { ReplabError, toReplabError, usageError } from '../../cluster/control/errors/errors.ts';
import { mapStack } from '../../cluster/os/source-lines.ts';
import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { rootOfCluster } from '../../cluster/state/lab-cluster.ts';
import { saveResult } from '../../cluster/state/saved-results.ts';
import { stateRoot } from '../../cluster/state/state-dir.ts';
import { matchExtension } from '../../cluster/user-files/read.ts';
import { createChoiceRng, type ChoiceRng } from '../../lib/choice-rng.ts';
import { textWidth } from '../../lib/fold.ts';
import { documentOf, errorDocumentOf, itemsDocument, type ResultDocument } from './document.ts';
import type { HelpLayout, UsedOptionsFile } from './application.ts';
import type { Globals, Host } from './host.ts';
import { loadStyle, printDocument, printError, printNote, printStream, type Output } from './output.ts';
import type { ProgressLine } from './progress.ts';
import { route } from './route.ts';
import { runCommand, whileRead, type Interrupts } from './run.ts';
import { usageLine } from './usage-line.ts';
import { checkSave, clusterOf, givenCluster, seedOf, onlyTimeout, timeoutOf } from './global-values.ts';
import type { ParsedCommand } from './parse.ts';
import { logCommandLine, logEndedLine, type RunningLine } from './log-line.ts';
import { respellOption } from './line-names.ts';
import { notePasted } from './pasted-words.ts';
import { guardHost, trustStyle } from './guard.ts';

/** The host settings of a command line whose output becomes part of another result. */
const hiddenOutput = {
  stdin: refuseStdin,
  colour: false,
  suggests: false,
  progress: () => ({ say() {}, announce() {}, end() {} }),
} as const satisfies Partial<Host>;

/** Finds the command, parses its words, runs it and prints the result. Returns the exit code and never rejects. */
export function execute(argv: readonly string[], host: Host): Promise<number> {
  return executeUnguarded(argv, guardHost(host));
}

/** The output of an inner command line passes the guard later, as a part of the outer result. */
async function executeUnguarded(argv: readonly string[], host: Host): Promise<number> {
  const line = new Line(host, argv);
  try {
    const asked = route(host.app, argv);
    if (asked.kind === 'welcome') return await line.welcome();
    if (asked.kind === 'help') return await line.help(asked.command, asked.isFull);
    if (asked.kind === 'search') return await line.search(asked.query);
    if (asked.kind === 'topic') return await line.topic(asked.topic);
    return await line.run(asked.name, asked.words);
  } catch (error) {
    return line.fail(error, argv);
  }
}

/** One running command line. `output` and `globals` are preliminary until its words are parsed. */
class Line {
  private output: Output;
  private globals: Globals;
  /** Null until it is loaded. */
  private command: Command | null = null;
  /** Empty until they are parsed, and for a command that passes them on. */
  private words: readonly string[] = [];
  /** The words with the options of replab.yaml; empty without such a file. */
  private fileWords: readonly string[] = [];
  private given: ParsedCommand['given'] = {};
  private running: RunningLine | null = null;
  private readonly host: Host;

  constructor(host: Host, argv: readonly string[]) {
    const end = argv.indexOf('--');
    const json = argv
      .slice(0, end < 0 ? argv.length : end)
      .map(respellOption)
      .includes('--json');
    const { out, err, inherited, suggests = true, calledAs, columns, errorColumns, drained, brief } = host;
    this.host = host;
    this.globals = inherited;
    this.output = {
      json: json || inherited.json !== undefined,
      quiet: inherited.quiet !== undefined,
      suggests,
      style: plain,
      rng: null,
      ...(calledAs === undefined ? {} : { calledAs }),
      ...(columns === undefined ? {} : { columns }),
      ...(errorColumns === undefined ? {} : { errorColumns }),
      ...(drained === undefined ? {} : { drained }),
      brief,
      promptCluster: host.promptCluster,
      out,
      err,
    };
  }

  async welcome(): Promise<number> {
    const { app, root, out } = this.host;
    out(`${await app.welcome(() => root ?? stateRoot(), await this.helpLayout())}\n`);
    return exitCodes.ok;
  }

  async help(name: string | null, isFull: boolean): Promise<number> {
    const { formatHelp } = await import('./help.ts');
    this.host.out(`${await formatHelp(this.host.app, name, isFull, await this.helpLayout())}\n`);
    return exitCodes.ok;
  }

  async search(query: string): Promise<number> {
    const { searchHelp } = await import('./help-search.ts');
    this.host.out(`${await searchHelp(this.host.app, query, await this.helpLayout())}\n`);
    return exitCodes.ok;
  }

  async topic({ text }: Topic): Promise<number> {
    this.host.out(`${await this.formatPage(text)}\n`);
    return exitCodes.ok;
  }

  private async formatPage(markdown: string): Promise<string> {
    const { pageTypedAs, readable } = await import('./readable.ts');
    return readable(pageTypedAs(markdown, this.called()), textWidth(this.host.columns?.()), this.host.colour);
  }

  private async helpLayout(): Promise<HelpLayout> {
    const { colour, columns } = this.host;
    return {
      style: trustStyle(await loadStyle(colour)),
      width: textWidth(columns?.()),
      called: this.called(),
    };
  }

  /** The start of suggested command lines: see `called-as.ts`. */
  private called(): string {
    return (this.host.promptCluster === undefined ? this.host.calledAs?.() : null) ?? 'replab';
  }

  async run(name: string, typed: readonly string[]): Promise<number> {
    const [command, { parseWords }] = await Promise.all([
      this.host.app.commands[name]!.load(),
      import('./parse.ts'),
    ]);
    this.command = command;
    const parsed = parseWords(command, typed);
    this.given = parsed.given;
    const file = await this.readOptionsFile(command, parsed);
    this.fileWords = file?.parsed.words ?? [];
    const { input, words, globals } = file?.parsed ?? parsed;
    const passesOn =
      command.ofOthers === true || Object.values(command.args).some(({ verbatim }) => verbatim);
    if (!passesOn) this.words = words;
    this.globals = { ...this.host.inherited, ...globals };
    this.output = {
      ...this.output,
      json: this.globals.json !== undefined,
      quiet: this.globals.quiet !== undefined,
      style: trustStyle(await loadStyle(this.host.colour)),
    };
    refuseEndless(command, input, this.host);
    const timeoutMs = timeoutOf(name, this.globals.timeout);
    checkSave(command, input, this.globals.save);
    const rng = createChoiceRng(seedOf(name, this.globals.seed ?? command.seed?.toString()));
    this.output = { ...this.output, rng };
    this.running = { command, words, rng, isSeedGiven: globals.seed !== undefined, beganMs: Date.now() };
    const runsProgram = 'command' in command.args;
    const progress = this.host.progress(!this.output.quiet && !this.output.json, runsProgram);
    if (file?.sentence && !this.output.quiet) this.host.err(`${this.output.style.dim(file.sentence)}\n`);
    for (const warning of [...parsed.warnings, ...(file?.warnings ?? [])])
      progress.announce(`warning: ${warning}`, true);
    try {
      return await this.runInput(command, input, timeoutMs, rng, progress, file);
    } catch (error) {
      throw file !== null && error instanceof ReplabError ? file.locate(error) : error;
    } finally {
      progress.end();
    }
  }

  /** Loads the parser of YAML only if there is a file. */
  private async readOptionsFile(command: Command, parsed: ParsedCommand): Promise<UsedOptionsFile | null> {
    if (command.readsOptionsFile !== true) return null;
    const usual =
      this.host.findsOptionsFile === true && this.host.isOfLab !== true ? ['replab.yaml', 'replab.yml'] : [];
    const path =
      parsed.given['file']?.[0] ?? usual.map(matchExtension).find((name) => existsSync(name)) ?? 'none';
    return path === 'none' ? null : await this.host.app.applyOptionsFile(command, parsed, path);
  }

  private async runInput(
    command: Command,
    input: AnyInput,
    timeoutMs: number | null,
    rng: ChoiceRng,
    progress: ProgressLine,
    file: UsedOptionsFile | null,
  ): Promise<number> {
    let code: number = exitCodes.ok;
    const { globals, host, output } = this;
    const print = (result: CommandResult): Promise<number> => {
      progress.end();
      return this.print(result);
    };
    await runCommand({
      command,
      input,
      timeoutMs,
      cluster: this.globals.cluster ?? null,
      interrupts: this.host.interrupts,
      context: (signal, waitMs): Context => ({
        // A getter, because it throws for an empty REPLAB_CLUSTER, which matters only to commands that use a cluster.
        get cluster() {
          return clusterOf(globals);
        },
        typedCluster: globals.cluster ?? null,
        typed: { calledAs: () => this.called(), options: this.given },
        optionsFile: file?.path,
        fileCommand: file?.command,
        ignoresSecondStore: file?.ignoresSecondStore,
        root: this.root(),
        timeoutMs: waitMs,
        hasDefaultTimeout: timeoutMs === null,
        rng,
        isSeedGiven: globals.seed !== undefined,
        last: this.host.last ?? null,
        bound: this.host.bound ?? false,
        startsPrograms: this.host.isOfLab !== true,
        signal,
        takeSignals: this.host.interrupts.take ?? (() => () => {}),
        logLine: (cluster) => void (this.running && logCommandLine(this.running, this.root(), () => cluster)),
        progress: progress.say,
        announce: this.output.json ? () => {} : progress.announce,
        warn: this.host.warn ?? ((sentence) => progress.announce(`warning: ${sentence}`, true)),
        show: (text) => {
          progress.say('');
          if (!output.json) output.out(`${text(output.style, output.columns?.() || undefined)}\n`);
        },
        stdin: async (limit, take) => {
          let first: Buffer | undefined;
          const bytes = await this.host.stdin(limit, take && ((piece) => ((first ??= piece), take(piece))));
          this.running &&= { ...this.running, input: first ?? bytes };
          return bytes;
        },
        invoke: (line, how) => this.invoke(line, signal, how),
        terminal: {
          app: host.app,
          output,
          allowsScreen: host.onScreenOpen !== null && !output.json,
          onScreenOpen: host.onScreenOpen ?? (() => {}),
          print,
        },
      }),
      finish: async (result) => void (code = await print(result)),
    });
    return code;
  }

  private async print(result: CommandResult): Promise<number> {
    if (result.kind === 'shown') return result.exit;
    if (result.kind === 'shell') {
      const { shell } = this.host;
      if (shell === null)
        throw usageError(
          'shell',
          'A shell cannot run here: this is already a shell, or there is no terminal.',
        );
      return await shell(result, this.inheritedGlobals(), this.output);
    }
    if (result.kind === 'stream') {
      const isKept = this.globals.save !== undefined || this.host.onDocument !== undefined;
      const printing = printStream(result, this.output, isKept);
      // An exit code that is a result needs the whole stream, even if nothing reads it.
      const items = await (result.exit === undefined ? whileRead(printing, this.host.interrupts) : printing);
      const exit = result.exit?.() ?? exitCodes.ok;
      if (items !== null) this.keepResult(itemsDocument(items, exit));
      return exit;
    }
    this.keepResult(documentOf(result));
    const page = result.isMarkdown && (await this.formatPage(result.text(this.output.style)));
    printDocument(page === undefined ? result : { ...result, text: () => page }, this.output);
    printNote(notePasted(this.words, false), this.output);
    return result.programExit ?? result.exit ?? exitCodes.ok;
  }

  /** Logs the line and saves the result before it is printed, so that a script which reads the output finds the files. */
  private keepResult(document: ResultDocument, facts: Readonly<Record<string, unknown>> = {}): void {
    const { save } = this.globals;
    const named = [document['cluster'], facts['cluster']].find((one) => typeof one === 'string');
    // The directory of a newer release must stay as it is.
    const isNewer = (document['error'] as { readonly code?: string } | undefined)?.code === 'state-newer';
    if (this.running !== null && !isNewer)
      logEndedLine(this.running, this.root(), () => named ?? clusterOf(this.globals));
    this.running = null;
    if (save !== undefined) saveResult(this.root(), named ?? clusterOf(this.globals), save, document);
    this.host.onDocument?.(document);
  }

  fail(thrown: unknown, typed: readonly string[]): number {
    let error = this.withUsage(this.withoutPasswords(toReplabError(thrown), typed));
    try {
      // A command line that is not valid did not run, so an earlier saved result stays.
      if (error.code !== 'usage') this.keepResult(errorDocumentOf(error), error.facts);
    } catch (unsaved) {
      error = toReplabError(unsaved);
    }
    const document = errorDocumentOf(error);
    printError(error, this.output, this.host.onError);
    printNote(notePasted(this.words, true), this.output);
    if (error.code === 'internal' && process.env['REPLAB_DEBUG'] === '1' && thrown instanceof Error) {
      this.host.err(`${mapStack(String(thrown.stack))}\n`);
    }
    return document.exit;
  }

  /** Hides the typed passwords in every error. A usage error also loses those of any other URL. */
  private withoutPasswords(error: ReplabError, typed: readonly string[]): ReplabError {
    // A key is data even if it looks like a URL, and the advice has to name it exactly.
    const key = 'key' in error.facts ? error.facts.key : null;
    const sources = [...typed, ...this.fileWords].filter((word) => word !== key);
    const known = { sources, onlyKnown: error.code !== 'usage' };
    const facts = hideInJson(error.given, (fact) => hidePasswords(fact, known));
    return new ReplabError(error.code, facts, { cause: error });
  }

  /** Adds the command's usage line to a usage error. */
  private withUsage(error: ReplabError): ReplabError {
    if (error.code !== 'usage' || this.command === null) return error;
    const facts = { ...error.given, command: this.command.name, usage: usageLine(this.command) };
    return new ReplabError('usage', facts, { cause: error });
  }

  private root(): string {
    return this.host.root ?? rootOfCluster(stateRoot(), givenCluster(this.globals));
  }

  /** The global options that inner command lines inherit: all except `--save`. */
  private inheritedGlobals(): Globals {
    const { save: _, ...others } = this.globals;
    return others;
  }

  /**
   * Runs a command line inside this one, captures its output, and ends it when this one ends. With another state
   * directory it inherits only `--timeout`.
   */
  private async invoke(
    words: readonly string[],
    signal: AbortSignal,
    { unattended = this.host.unattended ?? false, elsewhere, signal: other, warn }: InvokeOptions = {},
  ): Promise<Invoked> {
    const caught: { out: string; err: string; error?: PrintedError } = { out: '', err: '' };
    const brief = { out: '', err: '' };
    const isOfLab = elsewhere !== undefined || this.host.isOfLab === true;
    let document: ResultDocument | null = null;
    const interrupts = keepEarlyInterrupt(this.host.interrupts.take);
    const ending = other === undefined ? signal : AbortSignal.any([signal, other]);
    const onAbort = (): void => interrupts.onFirst(toReplabError(ending.reason));
    ending.addEventListener('abort', onAbort, { once: true });
    const exit = await executeUnguarded(words, {
      ...this.host,
      ...(elsewhere === undefined ? {} : { ...elsewhere, ...hiddenOutput, isOfLab: true }),
      ...(unattended ? { unattended, stdin: refuseStdin, colour: false } : {}),
      ...(warn && { warn }),
      onScreenOpen: null,
      shell: null,
      interrupts,
      out: (text) => void (caught.out += text),
      err: (text) => void (caught.err += text),
      brief: isOfLab
        ? { out: (text) => void (brief.out += text), err: (text) => void (brief.err += text) }
        : undefined,
      inherited: elsewhere === undefined ? this.inheritedGlobals() : onlyTimeout(this.globals),
      onDocument: (result) => (document = result),
      onError: (error) => (caught.error = error),
    });
    ending.removeEventListener('abort', onAbort);
    return { exit, ...caught, ...(isOfLab && { brief }), document };
  }
}

/** A command listens only once its code is loaded. An interruption before that reaches it then. */
function keepEarlyInterrupt(take: Interrupts['take']): Interrupts {
  let early: ReplabError | null = null;
  let listener: Interrupts['onFirst'] = (error) => void (early = error);
  return {
    take,
    get onFirst() {
      return listener;
    },
    set onFirst(next) {
      const error = early;
      [listener, early] = [next, null];
      if (error !== null) queueMicrotask(() => next(error));
    },
  };
}

function refuseEndless(command: Command, input: AnyInput, { unattended }: Host): void {
  if (unattended !== true || command.endless?.(input) !== true) return;
  throw usageError(command.name, 'This command does not end by itself, so run it in another terminal.');
}

async function refuseStdin(): Promise<Buffer> {
  throw usageError(null, 'There is no standard input here: type the value itself.');
}
