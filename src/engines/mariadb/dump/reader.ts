import { DumpError, type DumpReader, type DumpStatement } from '../../../cluster/client/dumps/contract.ts';
import {
  describeMissingEnd,
  findLineEnd,
  listCodeMarks,
  matchFrom,
  refuseClientCommand,
  skipComments,
  unwrapTransaction,
} from '../../../cluster/client/dumps/scan.ts';
import type { SqlDialect } from '../../../cluster/servers/kind.ts';
import { controlsMariaTransaction, mariaBegin, mariaCompound } from '../sql-text.ts';
import { needsMariaAdaptation, outlineMariaStatement } from './adapt.ts';
import { loadMariaDump } from './load.ts';

const dumpHeader = /^-- (?:MariaDB|MySQL) dump/m;
/** A comment with a version is code. That with 999999 only tells the client to refuse its own commands. */
const comment = /--|#|\/\*(?!M?!(?!999999))/y;
const lineCommand =
  /(?:delimiter[ \t]+(\S+)|use[ \t]+(?:`[^`\n]+`|[^\s;`]+)(?=[ \t\r]*\n)|(source|system|tee|pager|connect|edit)[ \t]+[^\s:])/iy;
const client = 'the mariadb client';

export const mariaDumpReader: DumpReader = {
  binaryStart: /^(?:-- (?:MariaDB|MySQL) dump|\/\*M?!\d|SET NAMES)/im,
  read(text) {
    const { statements, hasDelimiter } = splitMariaDump(text);
    const outlines = statements.map((one) => outlineMariaStatement(one.text));
    // Without DELIMITER, a request leaves it to the server to find the end of a body.
    const body = statements.findIndex(
      (one, i) =>
        !hasDelimiter && /^(?:create|begin)/.test(outlines[i]!) && mariaCompound.test(one.text.toLowerCase()),
    );
    const sent =
      body === -1
        ? statements
        : [
            ...statements.slice(0, body),
            { at: statements[body]!.at, text: text.slice(statements[body]!.at) },
          ];
    // A body takes the COMMIT with it, so a request would see only the BEGIN.
    const inner = unwrapTransaction(sent, () => body === -1 && mariaBegin.test(outlines[0] ?? ''));
    const needsSession = inner.some((one) => {
      const outline = outlineMariaStatement(one.text);
      return controlsMariaTransaction({ outline }) || needsMariaAdaptation(outline);
    });
    return {
      statements: sent,
      inner,
      fitsRequest:
        hasDelimiter ||
        (statements.length > 1 && needsSession) ||
        (dumpHeader.test(text.slice(0, 300)) && text.includes('COLLATE=utf8mb4_0900_'))
          ? 'never'
          : 'yes',
      load(target) {
        const doubt = describeMissingEnd(text, dumpHeader, '-- Dump completed');
        if (doubt !== null) target.warn(doubt);
        return loadMariaDump(sent, target);
      },
    };
  },
};

function buildMarks(delimiter: string): RegExp {
  return new RegExp(
    String.raw`${delimiter.replaceAll(/\W/g, '\\$&')}|(--(?=[ \t-\r])|#|/\*(?!M?!)|['"\x60])|\\[^N]`,
    'g',
  );
}

/** Splits a script as the mariadb client does. */
function splitMariaDump(text: string): {
  readonly statements: readonly DumpStatement[];
  readonly hasDelimiter: boolean;
} {
  const statements: DumpStatement[] = [];
  let [delimiter, marks, hasDelimiter] = [';', buildMarks(';'), false];
  let dialect: SqlDialect = { escaping: ["'", '"'] };
  for (let at = 0; (at = skipComments(text, at, comment, dialect)) < text.length;) {
    const [line, newDelimiter, refused] = matchFrom(lineCommand, text, at) ?? [];
    if (refused !== undefined) throw refuseClientCommand(at, refused, client);
    if (line !== undefined && (newDelimiter !== undefined || !line.endsWith(delimiter))) {
      if (newDelimiter === undefined) statements.push({ at, text: line });
      else if (newDelimiter.includes('\\')) throw new DumpError(at, 'a delimiter cannot contain a backslash');
      else [delimiter, hasDelimiter] = [newDelimiter.replace(/^(['"`])(.+)\1$/, '$2'), true];
      [marks, at] = [buildMarks(delimiter), findLineEnd(text, at)];
      continue;
    }
    const [mark] = listCodeMarks(text, at, marks, dialect);
    if (mark?.[0].startsWith('\\')) throw refuseClientCommand(mark.index, mark[0], client);
    const statement = text.slice(at, mark?.index);
    if (statement !== '') statements.push({ at, text: statement });
    at += statement.length + delimiter.length;
    if (/^(?:\/\*!\d+ )?set\b[^]*\bsql_mode\s*=/i.test(statement))
      dialect = {
        escaping: /NO_BACKSLASH_ESCAPES/i.test(statement) ? [] : /ANSI/i.test(statement) ? ["'"] : ["'", '"'],
      };
  }
  return { statements, hasDelimiter };
}
