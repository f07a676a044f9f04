import { expect, onTestFinished, test, vi } from 'vitest';
import { readPgParameters } from '../../../src/wire/postgres/parameters.ts';
import { PgSessionState } from '../../../src/wire/postgres/session.ts';
import { PgSql } from '../../../src/wire/postgres/statements.ts';
import { flush, int, join, message, parse, startup, Talk } from './talk.ts';

const short = (n: number) => Buffer.of(0, n);
const values = [int(100), join(int(-1), int(-2)), int(0x61626364), int(9864)];
/** integer, bigint, integer and date. */
const types = join(short(4), ...[23, 20, 23, 1082].map(int));
const allBinary = join(short(1), short(1));
const bind = message(
  'B',
  '',
  's',
  allBinary,
  short(4),
  ...values.flatMap((one) => [int(one.length), one]),
  2,
);

test.for(['the client', 'the server'])('binary integers are numbers if %s gives their types', (side) => {
  const session = new PgSessionState(new Map(), {});
  session.noteReply('Z', message('Z', Buffer.from('I')));
  session.noteRequest(
    'P',
    message('P', 's', 'select $1, $2, $3, $4', side === 'the client' ? types : 2),
    'whole',
  );
  session.noteReply('1', message('1'));
  if (side === 'the server') {
    session.noteRequest('D', message('D', 'Ss'), 'whole');
    session.noteReply('t', message('t', types));
  }
  const { sql } = session.noteRequest('B', bind, 'whole');
  expect(readPgParameters(bind, 'UTF8', sql!.parameterTypes)).toEqual([
    '100',
    '-2',
    '1633837924',
    '0x00002688',
  ]);
});

test('the proxy keeps enough of a Describe and of its reply to learn the types', () => {
  const noteTypes = vi.spyOn(PgSql.prototype, 'noteParameterTypes');
  onTestFinished(() => noteTypes.mockRestore());
  const { conversation } = new Talk();
  conversation.fromClient(startup());
  conversation.fromServer(message('Z', Buffer.from('I')));
  conversation.fromClient(join(parse('select $1, $2, $3, $4', 's'), message('D', 'Ss'), flush));
  conversation.fromServer(join(message('1'), message('t', types)));
  expect(noteTypes.mock.contexts).toMatchObject([{ parameterTypes: [23, 20, 23, 1082] }]);
});
