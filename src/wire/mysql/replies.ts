/**
 * Matches the packets of a MySQL server to the open requests, and passes, holds or hides each.
 *
 * The reply to a query is an OK packet, an error, or a result set, which has these stages:
 *
 *     first: the number of columns | definitions: one for each column | eof: an EOF packet | rows: the rows, then an end packet
 *
 * With the flag DEPRECATE_EOF, the stage `eof` is missing, and the end is an OK packet that can carry a GTID. The proxy may have
 * set that flag without the client's knowledge. It then rebuilds the EOF packets, and removes the GTIDs that only it wanted.
 */
import { Fifo } from '../../lib/fifo.ts';
import { readUtf8 } from '../utf8.ts';
import { fullMysqlPacket, keptMysqlBytes, type MysqlPassage, type MysqlPeer } from './packets.ts';
import {
  buildMysqlEof,
  buildMysqlOk,
  mysqlCommands as commands,
  MysqlFields,
  mysqlReplies,
  mysqlStatus,
  readMysqlEof,
  readMysqlOk,
  type MysqlOk,
} from './protocol.ts';
import { unnumberedMysqlError, type MysqlRequest } from './request.ts';
import type { MysqlSession } from './session.ts';

/** The commands that get no reply. */
const unanswered: ReadonlySet<number> = new Set([
  commands.quit,
  commands.sendLongData,
  commands.closeStatement,
]);
/** With this number, an error of MariaDB is only a report of progress. */
const progressReport = 0xffff;
const maxHeldBytes = 65_536;
const maxHiddenBytes = 16 * 2 ** 20;

export class MysqlReplies {
  /** The client has to send a file for LOAD DATA LOCAL. */
  wantsFile = false;
  /** The memory of the open requests. */
  requestBytes = 0;
  readonly #requests = new Fifo<MysqlRequest>();
  readonly #session: MysqlSession;
  readonly #client: MysqlPeer;
  #stage: 'first' | 'definitions' | 'eof' | 'rows' = 'first';
  /** How many definitions are still to come in each group. The reply to a PREPARE has two groups: parameters, then columns. */
  #groups: number[] = [];
  #rows = 0;
  /** The packets that wait for `release`. A reply with the view `held` stays here until traps and checks have decided. */
  #held: Uint8Array[] = [];
  #heldBytes = 0;
  /** The EOF packet that the proxy has added behind the columns. Only the end of the result tells its status. */
  #addedEof: Uint8Array | null = null;

  constructor(session: MysqlSession, client: MysqlPeer) {
    this.#session = session;
    this.#client = client;
  }

  /** The request that the server answers now. */
  get current(): MysqlRequest | undefined {
    return this.#requests.first;
  }

  expect(request: MysqlRequest): MysqlRequest {
    this.#requests.push(request);
    this.requestBytes += request.bytes;
    if (this.#requests.size === 1) this.#begin();
    return request;
  }

  /**
   * A short packet is `gathered` (buffered, so that it can be held and converted). A long one is `streamed` to the client
   * at once.
   */
  choosePassage(length: number): MysqlPassage {
    if (this.current?.view === 'hidden') return 'dropped';
    if (length <= Math.max(keptMysqlBytes, this.current?.answer?.room ?? 0)) return 'gathered';
    this.release();
    return 'streamed';
  }

  /** False if the message fits no reply. */
  read(payload: Uint8Array, length: number, passage: MysqlPassage): boolean {
    const request = this.current;
    const type = payload[0];
    if (passage === 'gathered') this.#hold(payload);
    // The server says why it closes an idle connection.
    if (request === undefined) return type === mysqlReplies.error;

    if (type === mysqlReplies.error && length < fullMysqlPacket) {
      const errno = new MysqlFields(payload, 1).readInt(2);
      if (errno === progressReport) this.release();
      else this.#fail(request, errno, payload);
    } else if (this.#stage === 'first') return this.#readFirst(request, payload, passage);
    else if (this.#stage === 'definitions') {
      this.#groups[0]! -= 1;
      this.#endDefinitions(request);
    } else if (this.#stage === 'eof') {
      const eof = this.#convert(request, readMysqlEof(payload), passage, true);
      // With a cursor, the reply ends behind the columns, and the client fetches the rows later.
      if (request.opensCursor && eof.status & mysqlStatus.cursorExists) this.#endResult(request, eof);
      else this.#endGroup(request);
    } else if (type === mysqlReplies.end && length < fullMysqlPacket)
      this.#readEnd(request, payload, passage);
    else this.#readRow(request, payload, length);
    return true;
  }

  /** Gives the client all that waits for it. */
  release(): void {
    for (const payload of this.takeHeld()) this.#client.send(payload);
  }

  takeHeld(): readonly Uint8Array[] {
    const held = this.#held;
    this.#held = [];
    this.#heldBytes = 0;
    this.#addedEof = null;
    return held;
  }

  #hold(payload: Uint8Array): void {
    this.#held.push(payload);
    this.#heldBytes += payload.length + 64;
  }

  /** Prepares for the reply to the oldest request that gets one. */
  #begin(): void {
    for (let next = this.current; next !== undefined && unanswered.has(next.command); next = this.current) {
      this.#session.noteUnanswered(next);
      this.requestBytes -= next.bytes;
      this.#requests.shift();
    }
    const command = this.current?.command;
    this.#stage = command === commands.fetch || command === commands.listFields ? 'rows' : 'first';
    this.#rows = 0;
  }

  /** The first packet of a reply. Unless it is one of the special cases, it has the number of columns of a result set. */
  #readFirst(request: MysqlRequest, payload: Uint8Array, passage: MysqlPassage): boolean {
    const { command } = request;
    const type = payload[0];
    if (command === commands.connect || command === commands.statistics) this.#finish(request);
    else if (command === commands.prepare) {
      const fields = new MysqlFields(payload, 1);
      const id = fields.readInt(4);
      const columns = fields.readInt(2);
      const parameters = fields.readInt(2);
      this.#session.notePrepared(request, id, parameters);
      // Only MySQL has this byte, which says whether the definitions follow.
      this.#groups = payload[12] === 0 ? [] : [parameters, columns].filter((count) => count > 0);
      this.#beginGroup(request);
    } else if (type === mysqlReplies.ok)
      this.#endResult(request, this.#convert(request, readMysqlOk(payload), passage, false));
    // The authentication goes on, and the client must see the server's challenge.
    else if (command === commands.logIn || command === commands.changeUser) this.release();
    else if (type === mysqlReplies.end) this.#readEnd(request, payload, passage);
    else if (type === mysqlReplies.fileRequest) {
      this.wantsFile = true;
      this.release();
    } else {
      const fields = new MysqlFields(payload);
      const columns = fields.readLength();
      const omitsDefinitions = this.#session.handshake.maySkipColumns && fields.readInt(1) === 0;
      if (fields.at !== payload.length) return false;
      if (request.answer !== undefined) request.answer.width = columns;
      this.#groups = [omitsDefinitions ? 0 : columns];
      this.#beginGroup(request);
    }
    return true;
  }

  #beginGroup(request: MysqlRequest): void {
    if (this.#groups.length > 0) {
      this.#stage = 'definitions';
      this.#endDefinitions(request);
    } else if (request.command === commands.prepare) this.#finish(request);
    else this.#stage = 'rows';
  }

  #endDefinitions(request: MysqlRequest): void {
    const { handshake, status } = this.#session;
    if (this.#groups[0]! > 0) return this.#limitHeld();
    if (handshake.serverSendsEof) return void (this.#stage = 'eof');
    if (handshake.clientWantsEof && request.view !== 'hidden') {
      this.#addedEof = buildMysqlEof({ warnings: 0, status: request.showStatus(status) });
      this.#hold(this.#addedEof);
    }
    this.#endGroup(request);
  }

  #endGroup(request: MysqlRequest): void {
    this.#groups.shift();
    this.#beginGroup(request);
  }

  #readRow(request: MysqlRequest, payload: Uint8Array, length: number): void {
    this.#rows += 1;
    request.answer?.add(payload, length);
    if (request.view !== 'hidden') return this.#limitHeld();
    request.rowBytes += payload.length + 64;
    if (request.rowBytes > maxHiddenBytes) return void (request.errno = unnumberedMysqlError);
    const row: string[] = [];
    for (const fields = new MysqlFields(payload); !fields.isAtEnd;) row.push(readUtf8(fields.readBytes()));
    request.rows.push(row);
  }

  /** A long result leaves in parts. The last packet of a reply never comes here, so a trap can still take it. */
  #limitHeld(): void {
    if (this.#heldBytes > maxHeldBytes) this.release();
  }

  #readEnd(request: MysqlRequest, payload: Uint8Array, passage: MysqlPassage): void {
    const { serverSendsEof, clientWantsEof } = this.#session.handshake;
    const end = serverSendsEof ? readMysqlEof(payload) : readMysqlOk(payload);
    this.#convert(request, end, passage, clientWantsEof);
    if (this.#addedEof !== null && passage === 'gathered') {
      // The EOF packet behind the columns gets the final status: drivers look there for the flag that marks the OUT
      // parameters of a procedure. With a cursor, that packet already ends the reply, so the second one is dropped.
      this.#addedEof.set(this.#held.at(-1)!);
      if (request.opensCursor && end.status & mysqlStatus.cursorExists) this.#held.pop();
    }
    this.#addedEof = null;
    this.#endResult(request, end);
  }

  /** Replaces the last held message with what the client would have got directly. */
  #convert(request: MysqlRequest, ok: MysqlOk, passage: MysqlPassage, asEof: boolean): MysqlOk {
    if (passage !== 'gathered') return ok;
    const { handshake, hidesGtids } = this.#session;
    const trackers = ok.trackers.filter(
      ({ gtid }) => handshake.clientTracks && (gtid === null || !hidesGtids),
    );
    // The flag `stateChanged` announces trackers. MySQL may set it although its tracker of GTIDs has nothing to report.
    const hidesStateChange =
      trackers.length === 0 && (hidesGtids || handshake.serverTracks !== handshake.clientTracks);
    const status = request.showStatus(ok.status) & ~(hidesStateChange ? mysqlStatus.stateChanged : 0);
    if (asEof) this.#held[this.#held.length - 1] = buildMysqlEof({ ...ok, status });
    else if (status !== ok.status || trackers.length < ok.trackers.length)
      this.#held[this.#held.length - 1] = buildMysqlOk({ ...ok, status, trackers });
    return ok;
  }

  #endResult(request: MysqlRequest, ok: MysqlOk): void {
    request.warnings = ok.warnings;
    request.gtid = ok.trackers.find(({ gtid }) => gtid)?.gtid ?? request.gtid;
    this.#session.noteResult(request, ok, this.#stage === 'first' ? null : this.#rows);
    this.#stage = 'first';
    this.#rows = 0;
    if (ok.status & mysqlStatus.moreResults && request.runsSql) this.#limitHeld();
    else this.#finish(request);
  }

  #fail(request: MysqlRequest, errno: number, payload: Uint8Array): void {
    request.errno = errno;
    request.error = payload;
    this.#session.noteError(request, errno);
    this.#finish(request);
  }

  #finish(request: MysqlRequest): void {
    this.#addedEof = null;
    this.wantsFile = false;
    request.isDone = true;
    this.requestBytes -= request.bytes;
    this.#requests.shift();
    if (request.view === 'shown') this.release();
    this.#begin();
  }
}
