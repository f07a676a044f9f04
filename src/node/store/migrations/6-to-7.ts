import type { MigrationStep } from './step.ts';

/** Adds the journal of versions. The definition is a copy, because it must stay that of schema 7. */
export const from6To7: MigrationStep = {
  from: 6,
  to: 7,
  nodeFile: () => [],
  dataFile(sql) {
    sql.exec('create table replab_version_journal (id integer primary key, changes text not null)');
    return [];
  },
};
