import { join } from 'node:path';
import { isInterfaceDeclaration, isTypeAliasDeclaration } from 'typescript/ast';
import { expect, test } from 'vitest';
import type { ValueShape } from '../../src/lib/shape.ts';
import { snapshotShape } from '../../src/model/snapshot-shape.ts';
import { listRevisionMeshFields } from '../../src/replication/multi-leader/servers/fields.ts';
import { createServerFields } from '../../src/replication/single-leader/servers/fields.ts';
import { InterfaceRecord } from '../releases/interface/record.ts';
import { TypeWalker, withProject } from '../releases/interface/types.ts';

const root = join(import.meta.dirname, '../..');

const snapshots: readonly (readonly [file: string, type: string, shape: ValueShape])[] = [
  [
    'modes/single-leader/client/view.ts',
    'SingleLeaderSnapshot',
    snapshotShape('single-leader', createServerFields('byte', [])),
  ],
  ['app/main/library/snapshots.ts', 'MultiLeaderSnapshot', snapshotShape('multi-leader')],
  ['app/main/library/snapshots.ts', 'LeaderlessSnapshot', snapshotShape('leaderless')],
  [
    'modes/multi-leader/servers/view.ts',
    'MeshSnapshot',
    snapshotShape('multi-leader', listRevisionMeshFields('change')),
  ],
];

/** `path` looks like `.nodes[].address.clientAt.*`. */
function hasPath(shape: ValueShape, path: string): boolean {
  let reached: ValueShape | undefined = shape;
  for (const name of path.match(/[\w*]+/g) ?? []) {
    if (reached?.kind === 'record') reached = reached.of;
    else reached = reached?.kind === 'object' ? reached.fields[name] : undefined;
  }
  return reached !== undefined;
}

test('`expect` knows each field in the types of snapshots, also one that only a rare cluster has', () => {
  const record = new InterfaceRecord();
  withProject(join(root, 'tsconfig.json'), ({ program, checker }) => {
    const walker = new TypeWalker(checker, record, () => undefined);
    for (const [file, type] of snapshots) {
      const declaration = program
        .getSourceFile(join(root, 'src', file))!
        .statements.filter((one) => isInterfaceDeclaration(one) || isTypeAliasDeclaration(one))
        .find(({ name }) => name.text === type)!;
      walker.add(type, checker.getTypeAtLocation(declaration.name));
    }
  });

  for (const [, type, shape] of snapshots) {
    const paths = [...record.sections.get(type)!.keys()];
    expect(paths).toContain('.nodes[].address.sentinel');
    expect
      .soft(
        paths.filter((path) => !hasPath(shape, path)),
        type,
      )
      .toEqual([]);
  }
});
