import { randomUUID } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A broken connection is handled like a version conflict, so the edit is applied to its own result.',
  schema: `
    create table pages (id int primary key, body text, lock_version int, last_edit uuid);
    insert into pages values (1, 'Agenda', 3, null);`,
  async run(hasBug) {
    const edit = randomUUID();
    await retry(async () => {
      const [page] = await query<{ body: string; lock_version: number; last_edit: string | null }>(
        'SELECT "pages".* FROM "pages" WHERE "pages"."id" = 1',
      );
      if (!hasBug && page!.last_edit === edit) return;
      const saved = await query(
        `UPDATE "pages" SET "body" = $1, "lock_version" = $2, "last_edit" = $3
         WHERE "pages"."id" = 1 AND "pages"."lock_version" = $4 RETURNING "id" /*action='update'*/`,
        [`${page!.body}\n- budget`, page!.lock_version + 1, edit, page!.lock_version],
      );
      if (saved.length === 0) throw new Error('stale object');
    });
  },
};
