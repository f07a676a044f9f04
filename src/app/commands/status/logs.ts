import { watch } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { StringDecoder } from 'node:string_decoder';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { onlyCluster, recordOrThrow } from '../../../cluster/state/attach.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { clusterDir, paths } from '../../../cluster/state/state-dir.ts';
import { defineCommand, type StreamItem } from '../../cli/command.ts';
import { logWords } from '../../cli/cluster-words.ts';
import { withCompletion, flag, integerOr, required } from '../../cli/params.ts';

export const logsCommand = defineCommand({
  name: 'logs',
  summary: 'print the log file of a node or of the supervisor',
  notes: ['This also works for a cluster stopped with `down --keep`.'],
  args: { who: withCompletion(logWords, required('NODE', 'a node, or `supervisor`')) },
  options: {
    lines: integerOr('show this many lines from the end', 1, 1_000_000, 50),
    follow: flag('keep printing new lines as they are written'),
  },
  examples: [
    { run: 'replab logs n1', does: 'the last lines of n1' },
    { run: 'replab logs supervisor --lines 200', does: 'the last 200 lines of the supervisor' },
  ],
  endless: ({ options }) => options.follow,
  run(context, { args: { who }, options }) {
    const name = context.cluster ?? onlyCluster(context.root);
    const dir = clusterDir(context.root, name);
    const { spec, removed = [] } = recordOrThrow(readRecord(dir), name, context.root);
    if (who !== 'supervisor' && ![...spec.nodes, ...removed].includes(who)) {
      throw new ReplabError('no-such-node', {
        node: who,
        nodes: [...spec.nodes, 'supervisor'].join(', '),
        cluster: name,
      });
    }
    const path = who === 'supervisor' ? paths.supervisorLog(dir) : paths.nodeLog(dir, who);
    return Promise.resolve({
      kind: 'stream',
      items: items(who, tail(path, options.lines, options.follow ? context.signal : null)),
      empty: `The log file of ${who} is empty.`,
    });
  },
});

async function* items(who: string, lines: AsyncIterable<string>): AsyncGenerator<StreamItem> {
  for await (const line of lines)
    yield { json: { schema: 'replab.log-line/1', who, line }, text: () => line };
}

/** Yields the last lines of a file, then new lines until `follow` is aborted. A missing file has no lines. */
async function* tail(path: string, count: number, follow: AbortSignal | null): AsyncGenerator<string> {
  await using file = await openOrNull(path);
  if (file === null) return;
  const { lines, rest } = cut((await file.readFile()).toString('utf8'));
  yield* [...lines, ...(follow === null && rest !== '' ? [rest] : [])].slice(-count);
  if (follow !== null) yield* added(file, path, rest, follow);
}

/** Yields the lines that are added to the file. `readFile` on a handle continues where the last read ended. */
async function* added(
  file: FileHandle,
  path: string,
  begun: string,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const decoder = new StringDecoder('utf8');
  let rest = begun;
  for await (const _ of watchFile(path, signal)) {
    const read = cut(rest + decoder.write(await file.readFile()));
    rest = read.rest;
    yield* read.lines;
  }
}

/** Yields once at the start, and then whenever the file has changed since the last time. */
async function* watchFile(path: string, signal: AbortSignal): AsyncGenerator<void> {
  let changed = Promise.withResolvers<void>();
  const watcher = watch(path, () => changed.resolve());
  signal.addEventListener('abort', () => changed.resolve(), { once: true });
  try {
    while (!signal.aborted) {
      yield;
      await changed.promise;
      changed = Promise.withResolvers<void>();
    }
  } finally {
    watcher.close();
  }
}

function cut(text: string): { readonly lines: readonly string[]; readonly rest: string } {
  const lines = text.split('\n');
  return { lines: lines.slice(0, -1), rest: lines.at(-1)! };
}

async function openOrNull(path: string): Promise<FileHandle | null> {
  try {
    return await open(path, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}
