import { answerBounds } from '../../src/app/labs/exercises/answer-lines.ts';
import { exactDuration, waitable, longestForMs } from '../../src/lib/duration.ts';
import {
  commandLimits,
  formatLimit,
  inputLimits,
  maxComputeMs,
  maxYamlTokens,
} from '../../src/lib/input-limits.ts';
import { maxNodes } from '../../src/model/spec.ts';
import { maxHoldMs, maxSqlMemoryBytes, maxVersionBytes } from '../../src/replication/requests/limits.ts';
import { maxShards } from '../../src/replication/shard.ts';

/** Where users meet a limit, if its name does not say so. */
const places: Readonly<Record<string, string>> = {
  history: 'also after gunzip',
  document: '`expect --from`; the nesting limit also applies to `sink`',
  answers: '`lab solve`, `lab step`, `lab grade`',
  project: '`init`',
  urls: '`attach --from`',
  expression: '`expect`, labs',
};
import { loadLimits } from '../../src/cluster/control/load-plan.ts';
import { exactSize } from '../../src/lib/size.ts';
import { sqlTimeLimit } from '../../src/replication/options/shared-options.ts';

/** The limits that are not a row of `inputLimits`. */
const others: readonly (readonly string[])[] = [
  ['A YAML file or block', `${maxYamlTokens} tokens`],
  ['Reading the Markdown of a lab', exactDuration(maxComputeMs)],
  ['One synchronous call of a sink rule', exactDuration(maxComputeMs)],
  ['A value in multi-leader mode', formatLimit(maxVersionBytes)],
  [
    'A command in a script or a lab',
    `${commandLimits.words} words; in a lab, ${commandLimits.lines} lines`,
    String(commandLimits.depth),
  ],
  ['The answer to a task', `${answerBounds.lines} lines of ${answerBounds.lineLength} characters`],
  ['A cluster', `${maxNodes} nodes, ${maxShards} shards`],
  ['`--for` of a fault or a load', exactDuration(longestForMs)],
  ['`--pace`, `--every`, `chaos --for`, `report --from`', exactDuration(waitable(Infinity))],
  ['`sql --hold`', exactDuration(maxHoldMs)],
  [
    'An SQL request on a built-in node',
    `${sqlTimeLimit.fallback} (\`up --sql-time-limit\`), ${formatLimit(maxSqlMemoryBytes)} of memory`,
  ],
  ['A load', `${loadLimits.operations} operations, ${exactSize(loadLimits.historyBytes)} of history`],
  [
    'A background load without `--for` or `--ops`',
    `${exactSize(loadLimits.endlessHistoryBytes)} of history (\`--max-history\`)`,
  ],
];

/** The table of docs/limits.md. */
export function limitTable(): string {
  const inputs = Object.entries(inputLimits).map(([name, limit]) => [
    name in places ? `${limit.what} (${places[name]})` : limit.what,
    'bytes' in limit ? formatLimit(limit.bytes) : '',
    'depth' in limit ? String(limit.depth) : '',
  ]);
  const rows = [
    ['input', 'at most', 'levels of nesting'],
    ['---', '---', '---:'],
    ...inputs,
    ...others.map(([what, most, depth = '']) => [what, most, depth]),
  ];
  return rows.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
