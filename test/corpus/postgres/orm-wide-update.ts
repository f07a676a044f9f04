import { randomBytes, randomInt } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

const texts = [
  'name',
  'slug',
  'description',
  'brand',
  'category',
  'imageUrl',
  'seoTitle',
  'seoDescription',
  'supplierName',
];
const column = (name: string) => `"public"."Product"."${name}"`;

export const pair: Pair = {
  bug: "A blind retry lowers a random stock twice, in the last assignment of an ORM's long UPDATE.",
  schema: `
    create type "Status" as enum ('DRAFT', 'ACTIVE');
    create table "Product" (
      "id" text primary key, ${texts.map((name) => `"${name}" text`).join(', ')},
      "status" "Status", "updatedAt" timestamp(3), "stock" int);`,
  async run(hasBug) {
    const id = `c${randomBytes(12).toString('hex')}`;
    const stock = randomInt(10, 5000);
    await retry(() =>
      query('INSERT INTO "public"."Product" ("id","stock") VALUES ($1,$2) ON CONFLICT DO NOTHING', [
        id,
        stock,
      ]),
    );
    const update = `UPDATE "public"."Product"
      SET ${texts.map((name, index) => `"${name}" = $${index + 1}`).join(', ')},
        "status" = CAST($10::text AS "public"."Status"), "updatedAt" = $11, "stock" = (${column('stock')} - $12)
      WHERE (${column('id')} = $13 AND ${hasBug ? '1=1' : `${column('stock')} = $14`})
      RETURNING ${['id', ...texts, 'stock'].map(column).join(', ')}`;
    const values = [...texts.map((name) => `${name} of the lamp`), 'ACTIVE', new Date(), 2, id];
    await retry(() => query(update, hasBug ? values : [...values, stock]));
  },
};
