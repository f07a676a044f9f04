import pg from 'pg';
import postgres from 'postgres';
import type { SendingWay, SendStatements } from './client.ts';

export const sendWithPg: SendStatements = async (connectionString, { protocol, style }, texts) => {
  const client = new pg.Client({ connectionString, pipeline: style === 'pipeline' });
  client.on('error', () => {});
  await client.connect();
  const query = async (text: string) => {
    const name = protocol === 'extended' ? text.slice(0, 60) : '';
    const { command, rowCount, rows } = await client.query({ text, name });
    return [command, rowCount, rows];
  };
  const outcomes = await sendAll(query, style, texts);
  await client.end();
  return outcomes;
};

export const sendWithPostgresJs: SendStatements = async (url, { protocol, style }, texts) => {
  const sql = postgres(url, { max: 1, onnotice() {} });
  const options = { simple: protocol === 'simple', prepare: true };
  const query = async (text: string) => {
    const rows = await sql.unsafe(text, [], options);
    return [rows.command, rows.count, rows];
  };
  // It pipelines only on a connection that is open.
  await sql`select 1`;
  const outcomes = await sendAll(query, style, texts);
  await sql.end({ timeout: 0 });
  return outcomes;
};

async function sendAll(
  query: (text: string) => Promise<unknown>,
  style: SendingWay['style'],
  texts: readonly string[],
): Promise<string[]> {
  const commit = async (text: string) => {
    try {
      if (style === 'transaction') await query('begin');
      const result = await query(text);
      if (style === 'transaction') await query('commit');
      return `ok ${JSON.stringify(result)}`;
    } catch (error) {
      const { severity, code, message, position } = error as pg.DatabaseError;
      if (severity === undefined) return 'broken';
      if (style === 'transaction') await query('rollback');
      return `error ${code} ${message} ${position}`;
    }
  };
  const sent = style === 'pipeline' ? await Promise.all(texts.map(commit)) : [];
  const outcomes: string[] = [];
  for (const [at, text] of texts.entries())
    if (!outcomes.includes('broken')) outcomes.push(sent[at] ?? (await commit(text)));
  return outcomes;
}
