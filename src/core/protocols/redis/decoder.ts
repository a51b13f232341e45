import type { Login } from '../contents.ts';
import { jsonIn } from '../http/content.ts';
import type { Decoder, DecoderListener } from '../protocol.ts';
import {
  type Command,
  callOf,
  databasesOfScript,
  hasPublishingScript,
  isCall,
  transactionOf,
} from './commands.ts';
import { ReplyQueue, resultOf, transactionResultOf } from './replies.ts';
import { ErrorReply, type Reply, RespError, RespParser } from './resp.ts';
import { decoded } from './text.ts';

const MAX_MESSAGE_MEGABYTES = 64;

/** Commands that turn a connection into a feed for a replica or a monitor, which makes no calls. */
const FEED = /^(P?SYNC|MONITOR)$/;

/** Commands that the server executes at once inside `MULTI`. */
const NOT_QUEUED = /^(EXEC|DISCARD|MULTI|WATCH|QUIT|RESET)$/;

/** Decodes a connection to Redis or Valkey. */
export class RedisDecoder implements Decoder {
  private readonly listener: DecoderListener;
  private readonly commands = new RespParser('client', MAX_MESSAGE_MEGABYTES);
  private readonly responses = new RespParser('server', MAX_MESSAGE_MEGABYTES);
  private readonly replies = new ReplyQueue();
  private readonly usedDatabases = new Set<string>();
  private database = '0';
  private credentials: Omit<Login, 'database'> = {};
  /** The commands since `MULTI`. */
  private queued: Command[] | undefined;
  private watched: string[] = [];
  /** The setting of `CLIENT REPLY`. */
  private replyMode = 'ON';
  private hasEnded = false;

  constructor(listener: DecoderListener) {
    this.listener = listener;
  }

  fromClient(bytes: Uint8Array): void {
    this.consume(this.commands, bytes, (words) => {
      // The server ignores empty commands.
      if (!Array.isArray(words) || words.length === 0) return;
      const [name, ...args] = words.map(String);
      this.onCommand({ name: name!.replace(/[a-z]+/g, (letters) => letters.toUpperCase()), args });
    });
  }

  fromServer(bytes: Uint8Array): void {
    this.consume(this.responses, bytes, (reply) => this.replies.receive(reply));
  }

  private consume(parser: RespParser, bytes: Uint8Array, onMessage: (message: Reply) => void): void {
    if (this.hasEnded) return;
    try {
      for (const message of parser.parse(bytes)) {
        onMessage(message);
        if (this.hasEnded) return;
      }
    } catch (error) {
      if (!(error instanceof RespError)) throw error;
      this.hasEnded = true;
      this.listener.onOpaque(error.message);
    }
  }

  private onCommand(command: Command): void {
    const { name, args } = command;
    if (FEED.test(name)) this.hasEnded = true;
    const isSkipped = this.replyMode === 'SKIP';
    if (isSkipped || name === 'RESET') this.replyMode = 'ON';
    if (name === 'CLIENT' && /^REPLY (ON|OFF|SKIP)$/i.test(args.join(' '))) {
      const mode = args[1]!.toUpperCase();
      if (mode !== 'SKIP' || this.replyMode !== 'OFF') this.replyMode = mode;
    }
    const onReply = this.hasEnded ? undefined : this.execute(command);
    if (this.replyMode === 'ON' && !isSkipped) this.replies.expect(command, onReply);
  }

  /** Tracks the state of the connection, and reports a call. Returns the handler of the reply. */
  private execute(command: Command): ((reply: Reply) => void) | undefined {
    const { name } = command;
    const { queued, watched } = this;
    if (queued !== undefined && !NOT_QUEUED.test(name)) return void queued.push(command);
    if (name === 'MULTI') this.queued ??= [];
    if (/^(UNWATCH|RESET)$/.test(name) || (queued !== undefined && /^(EXEC|DISCARD)$/.test(name)))
      [this.queued, this.watched] = [undefined, []];
    const executed = name === 'EXEC' ? (queued ?? []) : [command];
    let undo: (() => void) | undefined;
    for (const one of executed) {
      undo = isCall(one) ? void this.logIn(this.databasesOf(one)) : this.configure(one);
      // Any connection may later run the script by its hash or name.
      this.logIn(databasesOfScript(one));
      if (hasPublishingScript(one)) this.listener.onHiddenEffect?.('the messages that scripts publish');
    }
    const calls = executed.filter(isCall);
    if (calls.length === 0) return undo && ((reply) => reply instanceof ErrorReply && undo());
    const call = name === 'EXEC' ? transactionOf(calls, watched) : callOf(command);
    if (name === 'WATCH') for (const key of call.reads) watched.push(key);
    this.listener.onCall(call);
    return (reply) => {
      this.listener.onResult(call, name === 'EXEC' ? transactionResultOf(reply) : resultOf(reply));
      if (reply !== null && !(reply instanceof ErrorReply)) for (const one of calls) this.publish(one);
    };
  }

  private publish({ name, args }: Command): void {
    if (!/^S?PUBLISH$/.test(name) || args.length !== 2) return;
    const [channel, message] = args.map(decoded);
    this.listener.onDelivery({ content: { channel, message: jsonIn(message!) }, isPublished: true });
  }

  /** Applies a login or a change of the database at once, since clients do not wait for the reply. Returns a function that undoes it. */
  private configure({ name, args }: Command): (() => void) | undefined {
    const { database, credentials } = this;
    if (name === 'RESET') [this.database, this.credentials] = ['0', {}];
    if (name === 'SELECT' && /^\d+$/.test(args[0] ?? '')) {
      this.database = args[0]!;
      return () => {
        if (this.database === args[0]) this.database = database;
      };
    }
    const at = name === 'HELLO' ? args.findIndex((arg) => /^AUTH$/i.test(arg)) : -1;
    const words = (name === 'AUTH' ? args : at < 0 ? [] : args.slice(at + 1, at + 3)).map(decoded);
    if (words.length === 0) return undefined;
    const attempt = { ...(words.length > 1 && { user: words[0] }), password: words.at(-1) };
    this.credentials = attempt;
    return () => {
      if (this.credentials === attempt) this.credentials = credentials;
    };
  }

  private databasesOf({ name, args }: Command): string[] {
    const copiedTo = name === 'COPY' ? args.filter((_, i) => i > 2 && /^DB$/i.test(args[i - 1]!)) : [];
    const others = name === 'SWAPDB' ? args : name === 'MOVE' ? args.slice(1) : copiedTo;
    return [this.database, ...others];
  }

  /** Reports the databases that this connection has not used yet. */
  private logIn(databases: readonly string[]): void {
    for (const database of databases) {
      if (this.usedDatabases.has(database) || !/^\d+$/.test(database)) continue;
      this.usedDatabases.add(database);
      this.listener.onLogin({ database, ...this.credentials });
    }
  }
}
