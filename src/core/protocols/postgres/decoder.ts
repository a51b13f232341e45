import type { Login } from '../contents.ts';
import type { Decoder, DecoderListener } from '../protocol.ts';
import { ByteQueue, Fields, reasonOf, Undecodable } from '../sql/bytes.ts';
import { type Query, UNKNOWN } from '../sql/query.ts';
import { Transaction } from '../sql/transaction.ts';
import {
  CANCEL_REQUEST,
  GSS_REQUEST,
  listIn,
  MAX_STARTUP,
  type Message,
  PROTOCOL_3,
  SSL_REQUEST,
  takeMessage,
} from './messages.ts';
import { definesNotification } from './notifications.ts';
import { parametersIn } from './parameters.ts';
import { Responses } from './responses.ts';
import { queryOf } from './statements.ts';

/** A statement that `PREPARE` has named, or a cursor that `DECLARE` has named. */
const UNKNOWN_QUERY: Query = { text: 'EXECUTE', pattern: 'EXECUTE', statements: [UNKNOWN] };

/** libpq accesses large objects with the FunctionCall message. */
const FUNCTION_CALL: Query = { text: 'function call', pattern: 'function call', statements: [UNKNOWN] };

const AUTHENTICATION_OK = 0;
const CLEARTEXT_PASSWORD = 3;

/** Decodes a connection to PostgreSQL. */
export class PostgresDecoder implements Decoder {
  private readonly listener: DecoderListener;
  private readonly client = new ByteQueue();
  private readonly server = new ByteQueue();
  private readonly transaction = new Transaction();
  private readonly responses: Responses;
  private readonly statements = new Map<string, { readonly query: Query; types: readonly number[] }>();
  private readonly portals = new Map<string, { readonly query: Query; readonly parameters: unknown[] }>();
  private phase: 'startup' | 'messages' | 'ended' = 'startup';
  /** The encryption that the client has requested, until the server responds. */
  private encryption: string | undefined;
  /** The login, until it is reported. */
  private login: Login | undefined;
  private expectsPassword = false;

  constructor(listener: DecoderListener) {
    this.listener = listener;
    this.responses = new Responses(listener, this.transaction);
  }

  fromClient(bytes: Uint8Array): void {
    this.consume(this.client, bytes, () => {
      if (this.phase === 'startup') return this.startUp();
      const message = takeMessage(this.client);
      if (message !== undefined) this.request(message);
      return message !== undefined;
    });
  }

  fromServer(bytes: Uint8Array): void {
    this.consume(this.server, bytes, () => {
      if (this.encryption !== undefined) return this.negotiate();
      const message = takeMessage(this.server);
      if (message?.type === 'R') this.authenticate(message.fields.bigEndian(4));
      else if (message !== undefined) this.responses.receive(message);
      return message !== undefined;
    });
  }

  /** `step` returns false if it needs more bytes. */
  private consume(queue: ByteQueue, bytes: Uint8Array, step: () => boolean): void {
    if (this.phase !== 'ended') queue.push(bytes);
    try {
      while (this.phase !== 'ended' && step());
    } catch (error) {
      this.phase = 'ended';
      this.listener.onOpaque(reasonOf(error));
    }
  }

  private startUp(): boolean {
    const length = this.client.peek(4)?.readUInt32BE() ?? 8;
    if (length < 8 || length > MAX_STARTUP) throw new RangeError('invalid startup message');
    const bytes = this.client.take(length);
    if (bytes === undefined) return false;
    const fields = new Fields(bytes, 4);
    const code = fields.bigEndian(4);
    if (code === CANCEL_REQUEST) this.phase = 'ended';
    else if (code === SSL_REQUEST || code === GSS_REQUEST)
      this.encryption = code === SSL_REQUEST ? 'TLS' : 'GSSAPI encryption';
    else if (code >>> 16 !== PROTOCOL_3 >>> 16)
      throw new Undecodable('it uses an unknown version of the protocol');
    else {
      const settings = new Map<string, string>();
      for (let name = fields.string(); name !== ''; name = fields.string())
        settings.set(name, fields.string());
      const user = settings.get('user') ?? '';
      this.login = { database: settings.get('database') || user, user };
      this.phase = 'messages';
    }
    return true;
  }

  private negotiate(): boolean {
    const response = this.server.peek(1)?.toString();
    if (response === undefined) return false;
    if (response === 'S' || response === 'G') throw new Undecodable(`it uses ${this.encryption}`);
    if (response === 'N') this.server.take(1);
    this.encryption = undefined;
    return true;
  }

  private authenticate(method: number): void {
    this.expectsPassword = method === CLEARTEXT_PASSWORD;
    if (method === AUTHENTICATION_OK) this.reportLogin();
  }

  private reportLogin(): void {
    if (this.login !== undefined) this.listener.onLogin(this.login);
    this.login = undefined;
  }

  private request({ type, fields }: Message): void {
    const { statements, portals, responses } = this;
    if (type === 'Q') this.run('query', this.parse(fields.string()));
    else if (type === 'F') this.run('query', FUNCTION_CALL);
    else if (type === 'S') responses.expect({ kind: 'sync' });
    else if (type === 'c' || type === 'f') responses.isCopying = false;
    else if (type === 'P')
      statements.set(fields.string(), {
        query: this.parse(fields.string()),
        types: listIn(fields, () => fields.bigEndian(4)),
      });
    else if (type === 'B') {
      const portal = fields.string();
      const { query = UNKNOWN_QUERY, types = [] } = statements.get(fields.string()) ?? {};
      portals.set(portal, { query, parameters: parametersIn(fields, types) });
    } else if (type === 'E') {
      const portal = portals.get(fields.string());
      this.run('execute', portal?.query ?? UNKNOWN_QUERY, portal?.parameters);
    } else if (type === 'D' || type === 'C') {
      const [isStatement, name] = [fields.bytes(1).toString() === 'S', fields.string()];
      if (type === 'C') (isStatement ? statements : portals).delete(name);
      else if (isStatement) responses.expect({ kind: 'describe', statement: statements.get(name) });
    } else if (type === 'p' && this.expectsPassword && this.login !== undefined)
      this.login = { ...this.login, password: fields.string() };
  }

  private parse(sql: string): Query {
    if (definesNotification(sql))
      this.listener.onHiddenEffect?.('the notifications that functions and triggers send');
    return queryOf(sql);
  }

  private run(kind: 'query' | 'execute', query: Query, parameters?: readonly unknown[]): void {
    this.reportLogin();
    const call = this.transaction.callOf(query, parameters);
    this.responses.expect({ kind, call });
    if (call !== undefined) this.listener.onCall(call);
  }
}
