/**
 * Checks a PostgreSQL script or dump before any of it runs, and decides how to run it. A few plain statements fit into one
 * request, as with `replab sql`. A file with `COPY … FROM stdin` or a command of psql needs a session of its own.
 */
import type { DumpReader } from '../../../cluster/init/dumps/contract.ts';
import { findMissingEnd } from '../../../cluster/init/dumps/sentences.ts';
import { findPgGrammar, pgGrammar } from '../../../lib/sql/postgres.ts';
import { adaptPgStatement } from './adapt.ts';
import { unpackPgArchive } from './archive.ts';
import { loadPgDumps, type PgDump } from './load.ts';
import { pgOffValue, splitPgDump } from './split.ts';
import { needsEarlierCommit, PgTransactionSurvey } from './transactions.ts';

/** Rails removes the comments of pg_dump, but keeps its settings. */
const dumpMark = /^(?:-- PostgreSQL database (?:cluster )?dump|SET check_function_bodies = false;)/m;
const title = /^-- PostgreSQL database (?:cluster )?dump/m;
const setsOtherEncoding =
  /^set (?:session |local )?(?:client_encoding ?(?:=|to)|names) ?'?(?!utf|unicode|default)\w/;
/** A request that looks like a query runs read-only, and fails with this SQLSTATE if it writes after all. */
const readOnlyState = '25006';
const undefinedObjectState = '42704';
const duplicateDatabaseState = '42P04';

export const pgDumpReader: DumpReader<PgDump> = {
  binaryStart: /^(?:SET client_encoding\s*(?:=|to)|\\encoding)\s*'?(?!UTF|UNICODE)\w/im,
  unpack: unpackPgArchive,
  load: loadPgDumps,
  *check(text, { config, asTransaction, resetsSession = false }) {
    const isDump = dumpMark.test(text.read(0, 8192));
    const grammar = findPgGrammar(pgOffValue.test(config['standard_conforming_strings'] ?? ''));
    const survey = new PgTransactionSurvey();
    const state = { grammar, needsSession: false };
    let connects = false;
    for (const statement of splitPgDump(text, state)) {
      const { outline, rows, database } = statement;
      survey.add(statement);
      connects ||= database !== undefined;
      state.needsSession ||=
        rows !== undefined ||
        setsOtherEncoding.test(outline) ||
        adaptPgStatement(statement, '')?.warning !== undefined;
      yield statement;
    }

    const mayWrap = survey.allowsOne && !isDump && !connects;
    const transactionIfAllowed = survey.needsOne ? 'needed' : asTransaction ? 'wanted' : 'allowed';
    return {
      listStatements: () => splitPgDump(text, { grammar, needsSession: false }),
      isDump,
      resetsSession,
      configAfter: { ...config, standard_conforming_strings: state.grammar === pgGrammar ? 'on' : 'off' },
      isWrapped: survey.isWrapped,
      transaction: mayWrap ? transactionIfAllowed : 'never',
      drawsValues: survey.drawsValues && !isDump,
      missingEnd: findMissingEnd(text, title, `${title.exec(text.read(0, 300))?.[0]} complete`),
      fitsRequest: survey.fitsRequest && !state.needsSession,
      // A session can get past these refusals: it commits earlier, creates a missing role, or reuses the default database.
      mayLoadAfter: (sqlState, detail) =>
        isDump ||
        sqlState === readOnlyState ||
        (survey.allowsOne && needsEarlierCommit.includes(sqlState)) ||
        (sqlState === undefinedObjectState && detail.startsWith('role ')) ||
        (survey.count === 1 && sqlState === duplicateDatabaseState),
    };
  },
};
