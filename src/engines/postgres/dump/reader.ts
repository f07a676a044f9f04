import type { DumpReader } from '../../../cluster/client/dumps/contract.ts';
import { describeMissingEnd } from '../../../cluster/client/dumps/sentences.ts';
import { findPgGrammar, pgGrammar } from '../../../lib/sql/postgres.ts';
import { adaptPgStatement } from './adapt.ts';
import { unpackPgArchive } from './archive.ts';
import { loadPgDumps, type PgDump } from './load.ts';
import { followPgStrings, pgOffValue, splitPgDump } from './split.ts';
import { needsEarlierCommit, PgTransactionSurvey } from './transactions.ts';

/** Rails removes the comments of pg_dump, but keeps its settings. */
const dumpMark = /^(?:-- PostgreSQL database (?:cluster )?dump|SET check_function_bodies = false;)/m;
const title = /^-- PostgreSQL database (?:cluster )?dump/m;
const setsOtherEncoding =
  /^set (?:session |local )?(?:client_encoding ?(?:=|to)|names) ?'?(?!utf|unicode|default)\w/;
/** A request that looks like a query may not write. */
const readOnlyState = '25006';

export const pgDumpReader: DumpReader<PgDump> = {
  binaryStart: /^(?:SET client_encoding\s*(?:=|to)|\\encoding)\s*'?(?!UTF|UNICODE)\w/im,
  unpack: unpackPgArchive,
  load: loadPgDumps,
  *check(text, { config, asTransaction, resetsSession = false }) {
    const isDump = dumpMark.test(text.read(0, 8192));
    const hasEscapes = pgOffValue.test(config['standard_conforming_strings'] ?? '');
    const survey = new PgTransactionSurvey();
    const first = findPgGrammar(hasEscapes);
    let [needsSession, connects, grammar] = [false, false, first];
    for (const statement of splitPgDump(text, hasEscapes, () => (needsSession = true))) {
      const { outline, rows, database } = statement;
      survey.add(statement);
      connects ||= database !== undefined;
      grammar = followPgStrings(outline, grammar, first);
      // The server reads all strings of a request before it runs a SET.
      needsSession ||=
        rows !== undefined ||
        setsOtherEncoding.test(outline) ||
        grammar !== first ||
        adaptPgStatement(statement, '')?.warning !== undefined;
      yield statement;
    }
    const mayWrap = survey.allowsOne && !isDump && !connects;
    const wish = survey.needsOne ? 'needed' : asTransaction ? 'wanted' : 'allowed';
    return {
      listStatements: () => splitPgDump(text, hasEscapes),
      isDump,
      resetsSession,
      configAfter: { ...config, standard_conforming_strings: grammar === pgGrammar ? 'on' : 'off' },
      isWrapped: survey.isWrapped,
      transaction: mayWrap ? wish : 'never',
      drawsValues: survey.drawsValues && !isDump,
      doubt: describeMissingEnd(text, title, `${title.exec(text.read(0, 300))?.[0]} complete`),
      fitsRequest: survey.fitsRequest && !needsSession,
      mayLoadAfter: (state, detail) =>
        isDump ||
        state === readOnlyState ||
        (survey.allowsOne && needsEarlierCommit.includes(state)) ||
        (state === '42704' && detail.startsWith('role ')) ||
        (survey.count === 1 && state === '42P04'),
    };
  },
};
