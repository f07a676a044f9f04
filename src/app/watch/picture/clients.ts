import { someOf } from '../../../lib/text.ts';
import { isList } from '../../../verify/history/value.ts';
import { listKeysOf, listTexts, findWritten } from '../observe/anomalies.ts';
import type { SeenOperation } from '../observe/observation.ts';
import type { Canvas } from '../canvas.ts';
import { clipLine, spanText, widthOfLine, type Line, type Span } from '../../text/line.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { NodeAnswer } from '../../../cluster/recording/traffic.ts';
import { listTries } from '../observe/motion/happenings.ts';
import type { BoxRow } from './box-row.ts';
import type { PictureStory } from './story.ts';
import { describeContext } from './version-labels.ts';
import { nameSeenClient, showText, showSiblings, describeErrorCode, isRefusal } from './words.ts';

/** In a picture with fewer columns, an operation often has no room beside the line to its node. */
const narrowColumns = 60;

const commandNames = new Map([
  ['write', 'put'],
  ['read', 'get'],
  ['delete', 'del'],
  ['txn', 'del'],
]);

/**
 * The operations that get a row, the most important first: the newest, those that the sentence is about, and then
 * the others from new to old. A load gets few rows, because it would push all single commands out.
 */
export function rankOperations(
  { operations, news, keys, traffic }: PictureStory,
  about: readonly SeenOperation[],
): readonly SeenOperation[] {
  const single = operations.filter(({ load }) => load === null);
  const isShown = (command: SeenOperation): boolean =>
    keys[0]?.reason !== 'chosen' || keys.some(({ key }) => listKeysOf(command).includes(key));
  const loads = operations.filter(
    ({ load, startMs }) => load !== null && startMs > (single.at(-1)?.startMs ?? -1),
  );
  const byNode = new Map(loads.map((one) => [one.answer?.node, one]));
  const turnedAway = news.filter((one) => listTries(one, traffic?.answers ?? []).length > 0).slice(-1);
  const first = [...news.slice(-1), ...turnedAway, ...about, ...news.toReversed()];
  const all = new Set([...first, ...[...byNode.values()].slice(-2), ...single.filter(isShown).toReversed()]);
  return [...all].flatMap((one) => [
    one,
    ...(news.includes(one) ? listRefusedTries(one, traffic?.answers ?? []) : []),
  ]);
}

/** A client that was turned away has asked another node. Its history has only the last answer, but the picture has each try. */
function listRefusedTries(command: SeenOperation, answers: readonly NodeAnswer[]): readonly SeenOperation[] {
  const { stale: _stale, missesLostWrite: _misses, isLost: _isLost, ...plain } = command;
  return listTries(command, answers).map(({ node, atMs, refusal }) => ({
    ...plain,
    answer: { outcome: 'fail', value: null, endMs: atMs, node, at: null, replicas: [], error: refusal },
  }));
}

interface ClientArea {
  readonly row: BoxRow;
  /** All other operations are pale. */
  readonly stressed: ReadonlySet<SeenOperation>;
  readonly gone: readonly SeenOperation[];
  /** The row below the last operation. */
  readonly endY: number;
  readonly arrowY: number;
}

/**
 * Draws one row for each operation, the newest last, with a line down to `arrowY` above the node that answered. An
 * operation without such a line fills its row, and names the node.
 */
export function drawClients(
  canvas: Canvas,
  story: PictureStory,
  operations: readonly SeenOperation[],
  { row, stressed, gone, endY, arrowY }: ClientArea,
): void {
  const { box: signs, more } = story.glyphs;
  const sorted = operations.toSorted(
    (a, b) => a.startMs - b.startMs || (a.answer?.endMs ?? 0) - (b.answer?.endMs ?? 0),
  );
  const stressedMs = new Set([...stressed].map(({ startMs }) => startMs));
  const stems = new Set<number>();
  for (const [i, operation] of sorted.entries()) {
    const y = endY - sorted.length + i;
    const shade = (line: Line): Line => (stressedMs.has(operation.startMs) ? line : line.map(makePale));
    const mark: Line = gone.includes(operation) ? [' ', ['alarm', ` ${story.glyphs.cut} GONE `]] : [];
    const box = row.boxes.find(({ node }) => node.id === findNode(operation));
    const fillRow = (): void => {
      const whole = fitOperation(operation, story, canvas.columns - 1 - widthOfLine(mark), true);
      canvas.write(1, y, shade(whole).concat(mark));
    };
    if (box === undefined) {
      fillRow();
      continue;
    }
    const [left, right] = [box.x + 2, box.x + row.width - 3];
    const [roomAfter, roomBefore] = [canvas.columns - left - 2, right - 2];
    const own = sorted.filter((one) => findNode(one) === box.node.id);
    const isAfter =
      roomAfter >= roomBefore - 4 ||
      own.every((one) => widthOfLine(fitOperation(one, story, roomBefore)) <= roomAfter);
    const room = isAfter ? roomAfter : roomBefore;
    const plain = describeOperation(operation, story, { width: 20, hasDetail: false, namesNode: false });
    if (canvas.columns < narrowColumns && widthOfLine([...plain, ...mark]) > room) {
      fillRow();
      continue;
    }
    const line = clipLine(
      shade(fitOperation(operation, story, room - widthOfLine(mark))).concat(mark),
      room,
      more,
    );
    const x = isAfter ? left : right;
    for (let below = y + 1; below <= arrowY; below += 1)
      canvas.write(x, below, [['dim', below === arrowY ? signs.down : signs.vertical]]);
    if (isAfter)
      canvas.write(x, y, [['dim', stems.has(x) ? signs.branchRight : signs.topLeft], ' ', ...line, ' ']);
    else
      canvas.write(x - widthOfLine(line) - 2, y, [
        ' ',
        ...line,
        ' ',
        ['dim', stems.has(x) ? signs.branchLeft : signs.topRight],
      ]);
    stems.add(x);
  }
}

function findNode({ answer, waitsAt }: SeenOperation): NodeId | null {
  return answer?.node ?? waitsAt ?? null;
}

function makePale(span: Span): Span {
  return [span[0] === 'alarm' ? 'bad' : 'dim', spanText(span)];
}

/** Drops the explanations, and then truncates keys and values until the line fits, so that the answer and its mark stay. */
function fitOperation(operation: SeenOperation, story: PictureStory, room: number, namesNode = false): Line {
  let line: Line = [];
  for (const [width, hasDetail] of [
    [40, true],
    [40, false],
    [20, false],
    [12, false],
    [7, false],
    [4, false],
  ] as const) {
    line = describeOperation(operation, story, { width, hasDetail, namesNode });
    if (widthOfLine(line) <= room) break;
  }
  return line;
}

interface Brevity {
  /** The width of each key and value. */
  readonly width: number;
  readonly hasDetail: boolean;
  readonly namesNode: boolean;
}

function describeOperation(
  operation: SeenOperation,
  story: PictureStory,
  { width, hasDetail, namesNode }: Brevity,
): Line {
  const { f, key, input, answer, isLost, stale } = operation;
  const { glyphs } = story;
  const inputs =
    f === 'txn'
      ? listKeysOf(operation).map((one) => [one])
      : isList(input)
        ? input.map((one) => listTexts(one))
        : input === null
          ? []
          : [listTexts(input)];
  const words = [
    (f === 'txn' && operation.load !== null ? f : commandNames.get(f)) ?? showText(f, 8, story),
    ...(key === null ? [] : [showText(key, width, story)]),
    ...inputs.slice(0, 3).map((texts) => showSiblings(texts, width, story).replace(/^[^"[{].* .*/, '"$&"')),
    ...(namesNode && answer?.node != null ? [`at ${showText(answer.node, 6, story)}`] : []),
  ];
  const told: Line = [
    ['bold', nameSeenClient(operation, story)],
    `: ${words.join(' ')} ${story.ascii ? '->' : glyphs.arrow} `,
    answer === null ? ['caution', 'no answer yet'] : describeAnswer(operation, width, story),
    ['dim', hasDetail ? showText(describeDetail(operation, story), 40, story) : ''],
  ];
  if (isLost === true)
    return [
      ...told,
      ' ',
      ['alarm', ` ${glyphs.cut} LOST `],
      ['dim', hasDetail && isOnForkedLog(operation, story) ? ' the new leader lacks it' : ''],
    ];
  if (stale !== undefined) return [...told, ' ', ['alarm', ' ! STALE ']];
  if (!operation.missesLostWrite) return told;
  return [...told, ['caution', hasDetail ? '  ! newer write is lost' : '  ! outdated']];
}

function describeAnswer(operation: SeenOperation, width: number, story: PictureStory): Span {
  const [{ f }, { outcome, value, error, result }] = [operation, operation.answer!];
  if (outcome === 'info') return ['caution', '? unknown'];
  if (outcome === 'fail')
    return [
      'bad',
      f === 'cas' && error === null ? 'not swapped' : isRefusal(operation) ? 'refused' : 'failed',
    ];
  return f === 'read'
    ? ['bold', showSiblings(sortAsStored(listTexts(value), operation, story), width, story)]
    : ['good', showText(result ?? 'ok', 20, story)];
}

/** A history sorts siblings by their text. With revisions their order names the winner, so it must be that of the boxes. */
function sortAsStored(
  values: readonly string[],
  { key, answer }: SeenOperation,
  { kind, keys }: PictureStory,
): readonly string[] {
  const stored = keys.find((one) => one.key === key)?.copies[answer!.node!]?.values ?? [];
  return kind.rules.keepsRevisions
    ? values.toSorted((a, b) => stored.indexOf(a) - stored.indexOf(b))
    : values;
}

function describeDetail(operation: SeenOperation, story: PictureStory): string {
  const { error = null, replicas = [] } = operation.answer ?? {};
  if (error !== null) return ` (${describeErrorCode(error, story.kind)})`;
  const seen = describeContext(operation, story);
  if (seen !== null) return ` (${seen})`;
  return replicas.length === 0 ? '' : ` (${operation.f === 'read' ? 'from' : 'on'} ${someOf(replicas)})`;
}

/** The box of a replaced leader still shows a write that is lost, which needs a word. */
function isOnForkedLog(write: SeenOperation, { nodes, keys, kind }: PictureStory): boolean {
  const node = nodes.find(({ id }) => id === write.answer!.node);
  const values = keys.find(({ key }) => key === write.key)?.copies[node?.id ?? '']?.values ?? [];
  return (
    kind.rules.hasCommonLog && node?.sketch.log?.isForked === true && values.includes(findWritten(write)!)
  );
}
