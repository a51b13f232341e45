import { createHash } from 'node:crypto';
import type { Document } from 'bson';
import { type Channel, ConnectionError, type Login, type Server } from '../contents.ts';
import { scramFinal, scramFirst } from '../scram.ts';
import { encodeCommand, MessageParser } from './wire.ts';

/** A connection of Momus to a MongoDB server. */
export class MongoClient {
  private readonly channel: Channel;
  private readonly parser = new MessageParser();

  constructor(channel: Channel) {
    this.channel = channel;
  }

  /** Sends commands in one round trip. The server executes them in order. */
  async send(commands: readonly Document[]): Promise<Document[]> {
    if (commands.length === 0) return [];
    const replies: Document[] = [];
    const request = commands.map((command, i) =>
      encodeCommand(i + 1, { ...command, $readPreference: { mode: 'primaryPreferred' } }),
    );
    const outcome = await this.channel.exchange(Buffer.concat(request), (bytes) => {
      try {
        for (const { body } of this.parser.parse(bytes ?? new Uint8Array())) replies.push(body);
      } catch (cause) {
        return new ConnectionError('the reply is invalid', { cause });
      }
      return replies.length < commands.length ? undefined : replies;
    });
    if (outcome instanceof ConnectionError) throw outcome;
    return outcome;
  }

  /** Logs in as the root user of the official image, or else as the application's user. Stays anonymous if no password fits. */
  async logIn({ environment, passwords }: Server, login: Login): Promise<void> {
    const { MONGO_INITDB_ROOT_USERNAME: root, MONGO_INITDB_ROOT_PASSWORD: rootPassword } = environment;
    const accounts = [
      [root, 'admin'],
      [login.user, login.database],
      [login.user, 'admin'],
    ] as const;
    for (const [user, $db] of accounts) {
      if (user === undefined) continue;
      const [hello] = await this.send([{ isMaster: 1, saslSupportedMechs: `${$db}.${user}`, $db }]);
      const mechanism = ['SCRAM-SHA-256', 'SCRAM-SHA-1'].find((name) =>
        hello!.saslSupportedMechs?.includes(name),
      );
      if (mechanism === undefined) continue;
      for (const password of new Set([user === root ? rootPassword : login.password, ...passwords]))
        if (password !== undefined && (await this.scram(mechanism, $db, user, password))) return;
    }
  }

  private async scram(mechanism: string, $db: string, user: string, password: string): Promise<boolean> {
    const options = { skipEmptyExchange: true };
    const [start] = await this.send([
      { saslStart: 1, mechanism, payload: Buffer.from(scramFirst(user)), options, $db },
    ]);
    const hash = mechanism === 'SCRAM-SHA-1' ? 'sha1' : 'sha256';
    const secret =
      hash === 'sha1' ? createHash('md5').update(`${user}:mongo:${password}`).digest('hex') : password;
    const final = scramFinal(hash, user, secret, String(start!.payload));
    if (final === undefined) return false;
    const step = (payload: string) =>
      this.send([
        { saslContinue: 1, conversationId: start!.conversationId, payload: Buffer.from(payload), $db },
      ]);
    let [reply] = await step(final);
    // Before 4.4, the server needs an empty exchange at the end.
    if (reply!.ok && !reply!.done) [reply] = await step('');
    return Boolean(reply!.ok);
  }

  close(): void {
    this.channel.close();
  }
}
