import type { Call } from '../call.ts';
import type { Decoder, DecoderListener } from '../protocol.ts';
import { Fields, reasonOf, Undecodable } from '../sql/bytes.ts';
import type { Query } from '../sql/query.ts';
import { truncated } from '../sql/text.ts';
import { Transaction } from '../sql/transaction.ts';
import { type Handshake, handshakeOf } from './handshake.ts';
import { ERROR, errorIn, type Packet, Packets, STATUS } from './packets.ts';
import { skipAttributes } from './parameters.ts';
import { PreparedStatements } from './prepared.ts';
import {
  loginResponse,
  type Outcome,
  prepareResponse,
  queryResponse,
  type Response,
  rowsResponse,
  simpleResponse,
} from './responses.ts';
import { queryOf } from './statements.ts';
import type { MysqlStatement } from './tables-in.ts';
import { SYSTEM_DATABASES } from './words.ts';

const COMMAND = {
  quit: 1,
  initDb: 2,
  query: 3,
  fieldList: 4,
  changeUser: 0x11,
  binlogDump: 0x12,
  prepare: 0x16,
  execute: 0x17,
  longData: 0x18,
  close: 0x19,
  reset: 0x1a,
  fetch: 0x1c,
  binlogDumpGtid: 0x1e,
  bulkExecute: 0xfa,
};

/** The error that rolls back the whole transaction. */
const DEADLOCK = 1213;

/** MariaDB reports progress as an error with this code. */
const PROGRESS = 0xffff;

/** Decodes a connection to MySQL or MariaDB. */
export class MysqlDecoder implements Decoder {
  private readonly listener: DecoderListener;
  private readonly client = new Packets();
  private readonly server = new Packets();
  private readonly transaction = new Transaction();
  private readonly prepared = new PreparedStatements();
  /** The outstanding responses, by the number of their command. */
  private readonly pending = new Map<
    number,
    { readonly response: Response; readonly call: Call | undefined }
  >();
  private first = 0;
  private greeting: Buffer | undefined;
  private handshake: Handshake | undefined;
  /** The databases that the client has named, and whether each login has been reported. */
  private readonly databases = new Map<string, boolean>();
  private isSendingFile = false;
  private isOpaque = false;

  constructor(listener: DecoderListener) {
    this.listener = listener;
  }

  fromClient(bytes: Uint8Array): void {
    this.consume(this.client, bytes, ({ sequence, payload }) => {
      if (this.handshake === undefined) {
        this.handshake = handshakeOf(this.greeting!, payload);
        this.use(this.handshake.database);
        this.expect(loginResponse());
      } else if (this.isSendingFile) this.isSendingFile = payload.length > 0;
      else if (sequence === 0) this.command(new Fields(payload), this.handshake);
    });
  }

  fromServer(bytes: Uint8Array): void {
    this.consume(this.server, bytes, ({ payload }) => {
      this.greeting ??= payload;
      const response = this.pending.get(this.first)?.response;
      if (response === undefined) return;
      if (payload[0] !== ERROR) {
        const step = response.next(payload);
        if (step.done) this.finish(step.value);
        return;
      }
      const { code, text } = errorIn(payload);
      if (code === DEADLOCK && this.pending.size === 1) this.transaction.observe('idle');
      if (code !== PROGRESS) this.finish({ error: truncated(`${code} ${text}`) });
    });
  }

  private consume(packets: Packets, bytes: Uint8Array, receive: (packet: Packet) => void): void {
    if (this.isOpaque) return;
    packets.push(bytes);
    try {
      for (let packet = packets.next(); packet !== undefined; packet = packets.next()) receive(packet);
    } catch (error) {
      this.isOpaque = true;
      this.listener.onOpaque(reasonOf(error));
    }
  }

  private command(fields: Fields, handshake: Handshake): void {
    const { prepared } = this;
    const command = fields.littleEndian(1);
    if (command === COMMAND.query) {
      if (handshake.hasAttributes) skipAttributes(fields);
      this.run(queryOf(fields.bytes().toString()), []);
    } else if (command === COMMAND.execute || command === COMMAND.bulkExecute)
      this.run(...prepared.execute(fields, command === COMMAND.bulkExecute, handshake.hasAttributes));
    else if (command === COMMAND.prepare)
      this.expect(prepareResponse(handshake, prepared.prepare(fields.bytes().toString())));
    else if (command === COMMAND.longData) prepared.addLongData(fields);
    else if (command === COMMAND.close) prepared.close(fields);
    else if (command === COMMAND.fetch || command === COMMAND.fieldList) this.expect(rowsResponse(handshake));
    else if (command === COMMAND.binlogDump || command === COMMAND.binlogDumpGtid)
      throw new Undecodable('it is used for replication');
    else if (command === COMMAND.changeUser) {
      this.handshake = { ...handshake, user: fields.string() };
      fields.bytes(fields.littleEndian(1));
      this.use(fields.string());
      this.expect(loginResponse());
    } else if (command !== COMMAND.quit) {
      if (command === COMMAND.initDb) this.use(fields.bytes().toString());
      else if (command === COMMAND.reset) prepared.reset(fields);
      this.expect(simpleResponse());
    }
  }

  private run(query: Query<MysqlStatement>, parameters: readonly unknown[]): void {
    for (const { databases = [] } of query.statements) for (const database of databases) this.use(database);
    this.reportLogins();
    const call = this.transaction.callOf(query, parameters);
    this.expect(
      queryResponse(this.handshake!, () => (this.isSendingFile = true)),
      call,
    );
    if (call !== undefined) this.listener.onCall(call);
  }

  private use(database: string): void {
    if (database !== '' && !SYSTEM_DATABASES.has(database.toLowerCase()) && !this.databases.has(database))
      this.databases.set(database, false);
  }

  private reportLogins(): void {
    for (const [database, isReported] of this.databases) {
      this.databases.set(database, true);
      if (!isReported) this.listener.onLogin({ database, user: this.handshake!.user });
    }
  }

  private expect(response: Response, call?: Call): void {
    response.next();
    this.pending.set(this.first + this.pending.size, { response, call });
  }

  private finish({ status, ...result }: Outcome): void {
    const { call } = this.pending.get(this.first)!;
    this.pending.delete(this.first++);
    if (status !== undefined) {
      this.reportLogins();
      this.transaction.autocommits = (status & STATUS.autocommit) !== 0;
      if (this.pending.size === 0) this.transaction.observe(status & STATUS.inTransaction ? 'open' : 'idle');
    }
    if (call === undefined) return;
    const hasNoRows =
      result.rows === 0 &&
      call.reads.length === 0 &&
      (call.writes.length === 0 || call.transaction === 'commit');
    this.listener.onResult(call, hasNoRows ? { text: 'OK' } : result);
  }
}
