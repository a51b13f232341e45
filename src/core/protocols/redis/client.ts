import { type Channel, ConnectionError, type Login, type Server } from '../contents.ts';
import { ErrorReply, encodeCommands, Push, type Reply, RespError, RespParser } from './resp.ts';

const MAX_REPLY_MEGABYTES = 256;

/** Errors with which a server rejects every command for a while. */
const UNAVAILABLE = /^(LOADING|BUSY|MASTERDOWN|CLUSTERDOWN) /;

/** A connection of Momus to a Redis server. */
export class RedisClient {
  onPush: (push: Push) => void = () => {};
  private readonly channel: Channel;
  private readonly parser = new RespParser('server', MAX_REPLY_MEGABYTES);

  private constructor(channel: Channel) {
    this.channel = channel;
  }

  /** Logs in as the application has, or else with one of the server's passwords, and selects the database. */
  static async connect(server: Server, { database, user, password }: Login): Promise<RedisClient> {
    const client = new RedisClient(server.connect());
    const auth = (...words: string[]) => [
      'AUTH',
      ...words.map((word) => Buffer.from(word).toString('latin1')),
    ];
    const select = Number(database) === 0 ? ['DBSIZE'] : ['SELECT', database];
    const own = password === undefined ? [] : [user === undefined ? auth(password) : auth(user, password)];
    // A failed AUTH does not undo a successful one.
    const others = server.passwords.flatMap((one) => [
      ...(user === undefined ? [] : [auth(user, one)]),
      auth(one),
    ]);
    try {
      let reply = (await client.send([...own, select])).at(-1);
      if (isError(reply, /^NOAUTH/)) reply = (await client.send([...others, select])).at(-1);
      if (isError(reply, select[0] === 'SELECT' ? /^/ : /^NOAUTH/)) throw new ConnectionError(reply.message);
      return client;
    } catch (error) {
      client.close();
      throw error;
    }
  }

  /** Sends commands in one round trip. Errors of single commands are among the replies. */
  async send(commands: readonly (readonly string[])[]): Promise<Reply[]> {
    if (commands.length === 0) return [];
    const replies: Reply[] = [];
    const outcome = await this.channel.exchange(encodeCommands(commands), (bytes) => {
      try {
        for (const reply of this.parser.parse(bytes ?? new Uint8Array()))
          if (reply instanceof Push) this.onPush(reply);
          else replies.push(reply);
      } catch (error) {
        if (error instanceof RespError) return error;
        throw error;
      }
      return replies.length < commands.length ? undefined : replies;
    });
    const failure =
      outcome instanceof RespError ? outcome : replies.find((reply) => isError(reply, UNAVAILABLE));
    if (failure !== undefined) throw new ConnectionError(failure.message);
    return replies;
  }

  close(): void {
    this.channel.close();
  }
}

/** Whether a reply is an error with a matching message. */
export function isError(reply: unknown, message: RegExp): reply is ErrorReply {
  return reply instanceof ErrorReply && message.test(reply.message);
}
