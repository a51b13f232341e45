import type { Document } from 'bson';
import { ANYTHING, type Call } from '../call.ts';
import type { Decoder, DecoderListener } from '../protocol.ts';
import { callOf, isCall, nameOf, resultOf } from './commands.ts';
import { type Message, MessageParser, plain, WireError } from './wire.ts';

/** The collections that each session's latest transaction has written. All connections share this, since a transaction may use several. */
const transactions = new Map<string, { readonly number: string; readonly writes: Set<string> }>();
const MAX_SESSIONS = 10_000;

/** Decodes a connection to MongoDB. */
export class MongoDecoder implements Decoder {
  private readonly listener: DecoderListener;
  private readonly commands = new MessageParser();
  private readonly replies = new MessageParser();
  private readonly pending = new Map<number, Call>();
  private readonly databases = new Set<string>();
  private user: string | undefined;
  private isOpaque = false;

  constructor(listener: DecoderListener) {
    this.listener = listener;
  }

  fromClient(bytes: Uint8Array): void {
    this.consume(this.commands, bytes, ({ id, body }) => this.onCommand(id, body));
  }

  fromServer(bytes: Uint8Array): void {
    this.consume(this.replies, bytes, ({ responseTo, body }) => {
      const call = this.pending.get(responseTo);
      this.pending.delete(responseTo);
      if (call !== undefined) this.listener.onResult(call, resultOf(body));
    });
  }

  private consume(parser: MessageParser, bytes: Uint8Array, onMessage: (message: Message) => void): void {
    if (this.isOpaque) return;
    try {
      for (const message of parser.parse(bytes)) onMessage(message);
    } catch (error) {
      this.isOpaque = true;
      this.listener.onOpaque(
        error instanceof WireError ? error.message : 'it has an invalid MongoDB message',
      );
    }
  }

  private onCommand(id: number, command: Document): void {
    const sasl = command.speculativeAuthenticate ?? command;
    if (sasl.saslStart)
      this.user = /^n,,n=([^,]*)/
        .exec(String(sasl.payload))?.[1]
        ?.replaceAll('=2C', ',')
        .replaceAll('=3D', '=');
    if (!isCall(command)) return;
    const call = command.autocommit === false ? inTransaction(command) : callOf(command);
    const namespaces: unknown[] = command.nsInfo?.map(({ ns }: Document) => ns) ?? [command.$db];
    for (const database of namespaces.map((namespace) => String(namespace).split('.')[0]!)) {
      // Commits and server-wide commands go to `admin`.
      if (
        this.databases.has(database) ||
        (database === 'admin' && typeof command[nameOf(command)] !== 'string')
      )
        continue;
      this.databases.add(database);
      this.listener.onLogin({ database, ...(this.user !== undefined && { user: this.user }) });
    }
    // An unacknowledged write gets no reply.
    if (command.writeConcern?.w !== 0) this.pending.set(id, call);
    this.listener.onCall(call);
  }
}

function inTransaction(command: Document): Call {
  const call = callOf(command);
  const [session, number] = [JSON.stringify(plain(command.lsid)), String(command.txnNumber)];
  if (command.startTransaction) {
    transactions.delete(session);
    transactions.set(session, { number, writes: new Set() });
    if (transactions.size > MAX_SESSIONS) transactions.delete(transactions.keys().next().value!);
  }
  const known = transactions.get(session);
  const writes = known?.number === number ? known.writes : new Set([ANYTHING]);
  const name = nameOf(command);
  if (name === 'abortTransaction')
    return { ...call, reads: [], writes: [], effect: 'none', transaction: 'rollback' };
  if (name === 'commitTransaction')
    return {
      ...call,
      reads: [],
      writes: [...writes],
      effect: writes.size > 0 ? 'write' : 'none',
      transaction: 'commit',
    };
  for (const collection of call.writes) writes.add(collection);
  const effect = call.effect === 'write' ? 'uncommitted' : 'none';
  return { ...call, effect, transaction: command.startTransaction ? 'begin' : 'inside' };
}
