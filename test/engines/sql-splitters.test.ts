import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { scanLongComment, scanLongStatement } from '../../src/cluster/init/dumps/long-statement.ts';
import { splitMysqlStatements } from '../../src/engines/mysql-family/sql-text.ts';
import { parsePgTransaction } from '../../src/engines/postgres/sql-text.ts';
import { measureLongLine } from '../../src/engines/redis/long-command.ts';
import { mysqlGrammar } from '../../src/lib/sql/mysql.ts';
import { pgGrammar } from '../../src/lib/sql/postgres.ts';
import { SqlLexer } from '../../src/lib/sql/lexer.ts';
import { listWords, scanStatement } from '../../src/lib/sql/split.ts';
import { sqliteGrammar } from '../../src/lib/sql/sqlite.ts';
import { encodeCommand } from '../../src/node/process/resp-writer.ts';
import { splitStatements } from '../../src/replication/sql/statements.ts';
import { readLatin1, writeLatin1 } from '../../src/wire/latin1.ts';
import { PgSql } from '../../src/wire/postgres/statements.ts';
import { splitCliLine } from '../../src/wire/resp/command-text.ts';
import { fc } from '../support/property.ts';
import { readDump, type ReadDump } from './read-dump.ts';

/** In a template, any blank or comment stands for a space, any string for `S`, and any quoted name for `N`. */
const dialects = {
  replab: {
    grammar: sqliteGrammar,
    comments: ['-- @\n', '/* @ */'],
    strings: [quote("'")],
    names: [quote('"'), quote('`'), (text: string) => `[${text.replaceAll(']', '')}]`],
    templates: [
      'select S as N',
      'select case when 1 then S end as end',
      'create table if not exists "trigger" ( N , begin , end )',
      'create trigger if not exists N after insert on t begin select S ; select case 1 when 1 then 2 end ; end',
      'create temporary trigger if not exists N after delete on t begin update t set end = S ; end',
      'explain query plan create trigger x after insert on t begin select 1 ; end',
    ],
    splitters: [(sql: string) => splitStatements(sql).map(({ text }) => text)],
  },
  postgres: {
    grammar: pgGrammar,
    comments: ['-- @\n', '/* @ */', '/* /* @ */ ; */'],
    strings: [quote("'"), (text: string) => `E${escape("'")(text)}`, (text: string) => `$q$${text}$q$`],
    names: [quote('"')],
    templates: [
      'select S as N , a$b$ , $1',
      'do S',
      'create view v as select begin atomic from N',
      'create procedure N ( ) begin atomic end',
      'create or replace function f ( begin atomic ) returns text begin atomic select S ; select case when a then atomic end ; end',
      'create rule N as on insert to t do also ( select S ; notify end )',
    ],
    splitters: [
      (sql: string) => (parsePgTransaction({ sql }) as { statements: readonly string[] }).statements,
      (sql: string) =>
        new PgSql(writeLatin1(`${sql}\0`), 0, { encoding: 'UTF8', hasEscapes: false }).statements.map(
          ({ bytes }) => readLatin1(bytes),
        ),
    ],
  },
  mariadb: {
    grammar: mysqlGrammar,
    comments: ['-- @\n', '# @\n', '/* @ */'],
    strings: [escape("'"), escape('"')],
    names: [quote('`')],
    templates: [
      'select S as N , 1--1 , \\N , 2*/**/3',
      'create table event ( begin int , end int ) comment S',
      'create trigger N before insert on t for each row set new.begin = if ( a , S , case when b then 1 end )',
      'create trigger if not exists N after insert on t for each row update u set begin = repeat ( S , 2 ) , end = 1',
      'create trigger N before update on t for each row if a then set b = S ; elseif case when c then 1 end then begin end ; else set b = 1 ; end if',
      '/*!50003 create */ /*!50003 trigger N before insert on t for each row begin select S ; end */',
      'create procedure N ( in begin int ) a : begin declare exit handler for sqlexception begin rollback ; end ; drop table if exists t ; l : loop leave l ; end loop l ; end a',
      'create function f ( ) returns int begin case end when 1 then select end ; else while a do set a = 0 ; end while ; end case ; return case a when 1 then 2 end ; end',
      'create event N on schedule every 1 day do repeat select 1 for update ; until case when a then 1 end end repeat',
      'begin not atomic for i in 1 .. 3 do select S ; end for ; end',
      'if ( a ) then select S ; end if',
    ],
    splitters: [
      (sql: string) => (splitMysqlStatements(sql, []) as readonly { text: string }[]).map(({ text }) => text),
    ],
  },
};

function quote(mark: string) {
  return (text: string) => mark + text.replaceAll(mark, mark + mark) + mark;
}

function escape(mark: string) {
  return (text: string) => mark + text.replaceAll('\\', '\\\\').replaceAll(mark, `\\${mark}`) + mark;
}

const nasty = fc
  .array(
    fc.constantFrom(
      ';',
      "'",
      '"',
      '`',
      '\\',
      '-- ',
      '#',
      '/*',
      '*/',
      '$$ ',
      '[',
      ']',
      '(',
      '?',
      '\n',
      ' end;',
      ' begin ',
    ),
  )
  .map((parts) => parts.join(''));

/** The text of a file, and the statements that it was made from. */
function arbitraryScript({ comments, strings, names, templates }: (typeof dialects)[keyof typeof dialects]) {
  const comment = fc
    .tuple(fc.constantFrom(...comments), nasty)
    .map(([form, text]) => form.replace('@', () => text.replaceAll(/[\n*]/g, '')));
  const gap = fc.array(fc.oneof(fc.constantFrom(' ', '\n', '\r\n', '\t'), comment), {
    minLength: 1,
    maxLength: 2,
  });
  const quoted = (forms: readonly ((text: string) => string)[]) =>
    fc.tuple(fc.constantFrom(...forms), nasty).map(([form, text]) => form(`x${text}`));
  const statement = fc
    .constantFrom(...templates)
    .chain((template) =>
      fc.tuple(
        ...template
          .split(' ')
          .map((word) =>
            fc.tuple(gap, word === 'S' ? quoted(strings) : word === 'N' ? quoted(names) : fc.constant(word)),
          ),
      ),
    );
  return fc
    .tuple(
      fc.array(fc.tuple(statement, gap, fc.constantFrom(';', ';;')), { minLength: 1, maxLength: 4 }),
      fc.boolean(),
    )
    .map(([all, hasLastSemicolon]) => {
      const text = all.flat(4).join('');
      return {
        text: hasLastSemicolon ? text : text.replace(/;+$/, ''),
        statements: all.map(([words]) => words.map(([, word]) => word).join(' ')),
      };
    });
}

test.for(Object.entries(dialects))(
  'requests and files of %s have the same statements, with comments, quotes and bodies anywhere',
  async ([engine, dialect]) => {
    const toWords = (texts: readonly string[]) => texts.map((text) => listWords(text, dialect.grammar));
    await fc.assert(
      fc.property(arbitraryScript(dialect), fc.nat(), async ({ text, statements }, place) => {
        for (const split of dialect.splitters) expect(toWords(split(text))).toEqual(toWords(statements));
        // The first window of the file ends somewhere inside the statements.
        const padded = `-- x\n${' '.repeat(128 * 1024 - 5 - (place % text.length))}${text}`;
        expect(toWords(((await readDump(engine, padded)) as ReadDump).texts)).toEqual(toWords(statements));
      }),
      { numRuns: 150 },
    );
  },
);

function asFile(text: string) {
  return { length: text.length, read: (from: number, to: number) => text.slice(from, to) };
}

const longNasty = fc.array(nasty, { maxLength: 20 }).map((parts) => parts.join('text'));
const pieceSize = fc.integer({ min: 1, max: 200 });

test('the marks of a long comment may overlap, in each dialect', async () => {
  const marks = fc.array(fc.constantFrom('/*', '/*', '*/', '/', '*'), { minLength: 60, maxLength: 300 });
  await fc.assert(
    fc.property(marks, pieceSize, (parts, size) => {
      const text = `/* ${'/'.repeat(size)}${parts.join('')}${'*/ '.repeat(40)}`;
      for (const { grammar } of Object.values(dialects)) {
        const lexer = new SqlLexer(text, grammar.lexicon);
        lexer.next();
        const { end, isCut } = lexer;
        expect(scanLongComment(asFile(text), 0, grammar.lexicon, size)).toEqual({ end, isCut });
      }
    }),
    { numRuns: 500 },
  );
});

test.for(Object.entries(dialects))(
  'a long statement or comment of %s has the same end in pieces of any size',
  async ([, dialect]) => {
    const { grammar, strings, names, comments } = dialect;
    const comment = fc
      .tuple(fc.constantFrom(...comments), longNasty)
      .map(([form, text]) => form.replace('@', () => text));
    const token = fc.oneof(
      fc.tuple(fc.constantFrom(...strings, ...names), longNasty).map(([form, text]) => form(text)),
      fc.constantFrom(
        `0x${'ab'.repeat(50)}`,
        ', ',
        ' '.repeat(99),
        ' create trigger begin ',
        `a${'b'.repeat(99)}$$`,
      ),
      comment,
      nasty,
    );
    const statement = fc.oneof(
      fc
        .array(token)
        .map((tokens) => `insert ${tokens.join(' ')}; select 'a long rest, which is no part of it'`),
      arbitraryScript(dialect).map(({ text }) => text),
    );
    await fc.assert(
      fc.property(
        statement,
        fc.constantFrom(';', ';', '$$'),
        comment,
        pieceSize,
        (text, delimiter, first, size) => {
          const { from, to, end, backslash } = scanStatement(text, 0, grammar, { delimiter });
          expect(scanLongStatement(asFile(text), 0, grammar, delimiter, size)).toMatchObject({
            end,
            backslash,
            ...(from < to && { to }),
          });
          const lexer = new SqlLexer(first + text, grammar.lexicon);
          lexer.next();
          expect(scanLongComment(asFile(first + text), 0, grammar.lexicon, size)).toEqual({
            end: lexer.end,
            isCut: lexer.isCut,
          });
        },
      ),
      { numRuns: 500 },
    );
  },
);

test('a long line for Redis has the same words in pieces of any size', async () => {
  const text = fc
    .array(
      fc.constantFrom('abc', ' ', '\\x41', '\\x4', '\\\\'.repeat(9), '\\n', '\\\\', '\\"', "\\'", '\\'),
      {
        maxLength: 30,
        size: 'max',
      },
    )
    .map((parts) => parts.join(''));
  const word = fc.tuple(fc.constantFrom('', 'a'), fc.constantFrom('', '"', "'"), text);
  await fc.assert(
    fc.property(fc.array(word), pieceSize, (parts, size) => {
      const line = `rpush ${parts.map(([bare, mark, inner]) => bare + mark + inner + mark).join(' ')}`;
      const words = splitCliLine(line);
      const long = measureLongLine({ file: asFile(line), at: 0, end: line.length }, size);
      expect(long && [...long.encode()].join('')).toBe(words && encodeCommand(words));
    }),
    { numRuns: 500 },
  );
});

test('SQLite ends each statement where replab does', async () => {
  await fc.assert(
    fc.property(arbitraryScript(dialects.replab), ({ text }) => {
      using database = new DatabaseSync(':memory:');
      database.exec('create table t (end)');
      let rest = text;
      for (const statement of splitStatements(text)) {
        const { sourceSQL } = database.prepare(rest);
        expect(splitStatements(sourceSQL).map((one) => one.text)).toEqual([statement.text]);
        rest = rest.slice(sourceSQL.length);
      }
    }),
  );
});

test.for(Object.entries(dialects))(
  'the tokens of %s cover any text without a gap',
  async ([, { grammar }]) => {
    await fc.assert(
      fc.property(fc.oneof(nasty, fc.string({ unit: 'binary' })), (text) => {
        const tokens = [];
        for (const lexer = new SqlLexer(text, grammar.lexicon); lexer.next();) tokens.push(lexer.token);
        expect(tokens.join('')).toBe(text);
        expect(tokens).not.toContain('');
      }),
    );
  },
);
