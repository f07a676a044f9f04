import { describe, expect, test } from 'vitest';
import type { HelpLayout } from '../../../src/app/cli/application.ts';
import { welcomeText } from '../../../src/app/main/welcome.ts';
import { plain } from '../../../src/lib/style.ts';
import type { ClusterSummary } from '../../../src/cluster/state/attach.ts';
import type { ClusterSpec } from '../../../src/model/spec.ts';

const page: HelpLayout = { style: plain, width: 80, called: 'replab' };

function running(name: string, engine = 'replab'): ClusterSummary {
  const spec = { engine, mode: 'single-leader', nodes: ['n1', 'n2', 'n3'] } as unknown as ClusterSpec;
  return { name, dir: name, state: 'up', spec, pid: 1 };
}

const kept: ClusterSummary = { ...running('old'), state: 'kept', pid: null };

describe('replab without arguments', () => {
  test('says what it is, three things to try, and where the help is', () => {
    const text = welcomeText([], page);
    expect(text).toMatch(/^replab is a replication lab[^]*^No cluster is running\.$[^]*`replab help` lists/m);
    expect(text.match(/(?<=^ {2})replab.*?(?= {2})/gm)).toEqual([
      'replab up',
      'replab lab next --tour',
      'replab init',
    ]);
  });

  test('lists the clusters that run, counts the others, and suggests to watch one', () => {
    const text = welcomeText([running('c1'), kept, running('shop', 'postgres')], page);
    expect(text).toContain(
      [
        '2 clusters running',
        '  c1    3 nodes  single-leader  engine replab',
        '  shop  3 nodes  single-leader  engine postgres',
        'And 1 more, not running. `replab ls` lists all clusters.',
      ].join('\n'),
    );
    expect(text).toContain('  replab watch -c c1 ');
    expect(welcomeText([kept], page)).toContain('No cluster is running. `replab ls` lists all clusters.');
  });

  test.for(['replab', 'npx --no replab', `${'/folder'.repeat(12)}/bin/replab`])(
    'fits 24 rows of 80 columns with 40 clusters of the longest names, called as %s',
    (called) => {
      const many = Array.from({ length: 40 }, (_, i) => running(`${i}`.padEnd(63, 'x'), 'postgres'));
      const text = welcomeText(many, { ...page, called });
      const rows = text.split('\n').flatMap((line) => line.match(/.{1,80}/g) ?? ['']);
      expect(rows.length).toBeLessThan(24);
      const shown = text.match(/ 3 nodes /g)!.length;
      expect(text).toContain('40 clusters running');
      expect(text).toContain(`And ${40 - shown} more.`);
      expect(text).toContain(`  ${called} lab next`);
    },
  );
});
