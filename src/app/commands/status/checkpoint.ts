import { withCluster } from '../shared/with-cluster.ts';
import { snapshotToSelect, selectNodes } from '../../../cluster/client/selectors.ts';
import { requireTables } from '../../../cluster/client/sql.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { positionView } from '../../../replication/log/position-view.ts';
import { formatPosition, samePosition } from '../../../replication/log/position.ts';
import type { Checkpoint } from '../../../replication/store/store.ts';
import { defineCommand } from '../../cli/command.ts';
import { severalNodes } from '../../cli/params.ts';
import { isBrief, type Style } from '../../../lib/style.ts';
import { table } from '../../text/table.ts';
import { unsupportedByEngine } from '../../../cluster/client/exchange-errors.ts';
import { runs } from '../../cli/abilities.ts';

/** A text says why the node has made no checkpoint. */
type NodeFile = readonly [NodeId, Checkpoint | string];

interface Verdict {
  /** Null: it is not known. */
  readonly identical: boolean | null;
  readonly summary: string;
}

export const checkpointCommand = defineCommand({
  name: 'checkpoint',
  needs: runs('sql'),
  summary: "checkpoint each node's SQLite WAL, and compare the database files",
  notes: [
    'Under `--log wal`, nodes at the same position have byte-identical files. Run `replab wait caught-up` first. With other log formats the files need not be equal, so replab does not compare them. With several shards, the command uses the first one, which has the tables.',
    'Exit code 1: files at the same position differ. Exit code 2: a node has made no checkpoint. `identical` in `--json` is null if unknown.',
  ],
  args: {
    nodes: severalNodes('nodes or selectors; the default is all', false),
  },
  options: {},
  examples: [
    { run: 'replab checkpoint', does: 'show the database file of every node' },
    { run: 'replab checkpoint n1 n2 --json', does: 'describe the files of two nodes' },
  ],
  run: (context, { args }) =>
    withCluster(context, async (cluster) => {
      const { checkpoint } = cluster.kind.access;
      if (checkpoint === undefined) throw unsupportedByEngine(cluster, '`checkpoint`');
      requireTables(cluster, '`checkpoint`');
      const snapshot = await snapshotToSelect(args.nodes, cluster);
      const ids = selectNodes(args.nodes.length === 0 ? ['@all'] : args.nodes, snapshot, context);
      const files = await Promise.all(
        snapshot.nodes
          .filter(({ id }) => ids.includes(id))
          .map(async (view): Promise<NodeFile> => [view.id, await checkpoint(cluster, view)]),
      );
      const verdict = compareFiles(files);
      const isComplete = files.every(([, file]) => typeof file !== 'string');
      const json = {
        schema: 'replab.checkpoint/1',
        cluster: cluster.name,
        ...verdict,
        nodes: files.map(jsonOf),
      };
      const exit = isComplete ? exitCodes.ok : exitCodes.inconclusive;
      return {
        kind: 'document',
        json,
        exit: verdict.identical === false ? exitCodes.violated : exit,
        text: (style) => `${paintVerdict(verdict, style)}\n\n${tabulateFiles(files, style)}`,
      };
    }),
});

function compareFiles(all: readonly NodeFile[]): Verdict {
  const unknown = (why: string): Verdict => ({
    identical: null,
    summary: `the files are not compared: ${why}`,
  });
  const files = all.flatMap(([, file]) => (typeof file === 'string' ? [] : [file]));
  const [first] = files;
  if (first?.sha256 === null) return unknown('only a wal log makes them identical');
  const absent = all.flatMap(([id, file]) => (typeof file === 'string' ? [id] : []));
  if (first === undefined || absent.length > 0)
    return unknown(`there is no checkpoint of ${absent.join(', ')}`);
  if (files.length === 1) return unknown('there is only one');
  if (files.some(({ at }) => !samePosition(at, first.at)))
    return unknown('the nodes are at different positions');
  const identical = files.every(({ sha256 }) => sha256 === first.sha256);
  return {
    identical,
    summary: `the files ${identical ? 'are identical' : 'differ'} at ${formatPosition(first.at)}`,
  };
}

function paintVerdict({ identical, summary }: Verdict, style: Style): string {
  return identical === null ? summary : style[identical ? 'good' : 'bad'](summary);
}

function jsonOf([node, file]: NodeFile) {
  return typeof file === 'string'
    ? { node, at: null, file: null, bytes: null, pageSize: null, sha256: null, reason: file }
    : { node, ...file, at: positionView(file.at), reason: null };
}

function tabulateFiles(files: readonly NodeFile[], style: Style): string {
  const rows = files.map(([node, one]) =>
    typeof one === 'string'
      ? [node, '?', '?', '?', '?', one]
      : [
          node,
          formatPosition(one.at),
          String(one.bytes),
          String(one.pageSize),
          one.sha256?.slice(0, 16) ?? '-',
          one.file,
        ],
  );
  const heads = ['NODE', 'AT', 'BYTES', 'PAGE SIZE', 'SHA-256', 'FILE'];
  // Only a wal log has hashes, and a lab shows no empty column.
  const hash = heads.indexOf('SHA-256');
  const dropsHash = isBrief(style) && rows.every((row) => row[hash] === '-');
  const [head, ...body] = [heads, ...rows].map((row) => (dropsHash ? row.toSpliced(hash, 1) : row));
  return table(head!, body, style, [2, 3]);
}
