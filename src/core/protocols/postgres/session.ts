import { createHash } from 'node:crypto';
import { type Channel, ConnectionError } from '../contents.ts';
import { scramFinal, scramFirst } from '../scram.ts';
import { ByteQueue, type Fields, reasonOf } from '../sql/bytes.ts';
import { type Rows, ServerError, type Session } from '../sql/session.ts';
import { errorIn, listIn, type Message, message, PROTOCOL_3, takeMessage, valueIn } from './messages.ts';

export interface Credentials {
  readonly user: string;
  readonly password: string;
}

/** The server's own limit. */
const MAX_ROW = 2 ** 30;

/** The server takes the user from the startup message. */
const SCRAM_FIRST = scramFirst('');

/** A connection to PostgreSQL that uses the simple query protocol. */
export class PostgresSession implements Session {
  private readonly channel: Channel;
  private readonly received = new ByteQueue();

  constructor(channel: Channel) {
    this.channel = channel;
  }

  async logIn(database: string, credentials: Credentials): Promise<void> {
    const settings = ['user', credentials.user, 'database', database, 'client_encoding', 'UTF8'];
    let request = message('', PROTOCOL_3, `${settings.join('\0')}\0\0`);
    for (;;) {
      const response = await this.exchange(request, ({ type, fields }) =>
        type === 'Z' ? 'ready' : type === 'R' ? responseTo(fields, credentials) : undefined,
      );
      if (response === 'ready') return;
      request = response;
    }
  }

  query(statements: readonly string[]): Promise<Rows[]> {
    const results: Rows[] = [];
    if (statements.length === 0) return Promise.resolve(results);
    return this.exchange(message('Q', `${statements.join(';')}\0`), ({ type, fields }) => {
      if (type === 'T') results.push([]);
      else if (type === 'D') results.at(-1)!.push(listIn(fields, () => valueIn(fields)?.toString() ?? null));
      return type === 'Z' ? results : undefined;
    });
  }

  close(): void {
    this.channel.close();
  }

  /** Rejects at the first error, after which the session must be closed. */
  private async exchange<T>(request: Buffer, read: (message: Message) => T | undefined): Promise<T> {
    const { received } = this;
    const result = await this.channel.exchange(request, (bytes): T | ConnectionError | undefined => {
      if (bytes !== null) received.push(bytes);
      try {
        for (
          let next = takeMessage(received, MAX_ROW);
          next !== undefined;
          next = takeMessage(received, MAX_ROW)
        ) {
          const error = next.type === 'E' ? errorIn(next.fields) : undefined;
          const result = error === undefined ? read(next) : new ServerError(error.code, error.text);
          if (result !== undefined) return result;
        }
        return undefined;
      } catch (error) {
        return error instanceof ConnectionError ? error : new ConnectionError(reasonOf(error));
      }
    });
    if (result instanceof ConnectionError) throw result;
    return result;
  }
}

/** Returns the response to an authentication request, if it needs one. */
function responseTo(request: Fields, { user, password }: Credentials): Buffer | undefined {
  const md5 = (text: string, salt: Buffer): string =>
    createHash('md5').update(text).update(salt).digest('hex');
  switch (request.bigEndian(4)) {
    case 0:
    case 12:
      return undefined;
    case 3:
      return message('p', `${password}\0`);
    case 5:
      return message('p', `md5${md5(md5(password, Buffer.from(user)), request.bytes(4))}\0`);
    case 10:
      return message('p', 'SCRAM-SHA-256\0', SCRAM_FIRST.length, SCRAM_FIRST);
    case 11: {
      const final = scramFinal('sha256', '', password, request.bytes().toString());
      if (final === undefined) throw new ConnectionError('its SCRAM challenge is invalid');
      return message('p', final);
    }
    default:
      throw new ServerError('28000', 'it asks for an unsupported kind of authentication');
  }
}
