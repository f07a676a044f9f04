import { expect, test } from 'vitest';
import { parseWords } from '../../../../src/app/cli/parse.ts';
import type { StartValues } from '../../../../src/app/commands/clusters/up-options.ts';
import { upCommand } from '../../../../src/app/commands/clusters/up.ts';
import { checkGivenOptions, pickModeOptions } from '../../../../src/app/commands/shared/mode-options.ts';
import { nearestClusters } from '../../../../src/app/commands/shared/nearest-cluster.ts';
import { expandPreset } from '../../../../src/app/commands/shared/presets.ts';
import { runProgramCommand } from '../../../../src/app/testing/commands/run.ts';
import { requireKind } from '../../../../src/engines/engines.ts';
import { nodesUpTo } from '../../../../src/model/regions.ts';

test('`up` names the nearest cluster, and a command that tests a program names the drill', () => {
  expect(() => parseWords(upCommand, ['--engine', 'cassandra@5'])).toThrow(
    'replab does not run cassandra. The nearest cluster is `replab up --mode leaderless --versions lww`',
  );
  expect(() => parseWords(upCommand, ['--engine', 'mssql'])).toThrow('drill --upstream');
  expect(() => parseWords(runProgramCommand, ['--engine', 'cassandra', '--', 'true'])).toThrow(
    'drill --upstream',
  );
});

test.for(nearestClusters.map(({ options }) => options))('`up` accepts %s', (words) => {
  const options = parseWords(upCommand, words.split(' ')).input.options as StartValues;
  const kind = requireKind({ engine: 'replab', mode: options.mode ?? 'single-leader' });
  const given = { ...expandPreset(options.preset, kind, 'up'), ...pickModeOptions(options) };
  const nodes = nodesUpTo(options.nodes ?? 3);
  const cluster = { cluster: 'c1', engine: 'replab', mode: kind.descriptor, nodes, kept: null };
  expect(() => checkGivenOptions(cluster, given)).not.toThrow();
});
