import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import type { Document } from 'bson';
import { type Channel, ConnectionError, type Login, type Server } from '../contents.ts';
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

  /** Authenticates as in RFC 5802, with a fixed nonce. */
  private async scram(mechanism: string, $db: string, user: string, password: string): Promise<boolean> {
    const first = `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=bW9tdXNtb211c21vbXVzbW9tdXNtb211`;
    const options = { skipEmptyExchange: true };
    const [start] = await this.send([
      { saslStart: 1, mechanism, payload: Buffer.from(`n,,${first}`), options, $db },
    ]);
    const [challenge, nonce, salt, iterations] =
      /^r=([^,]+),s=([^,]+),i=([1-9]\d{0,6})$/.exec(String(start!.payload)) ?? [];
    if (challenge === undefined) return false;
    const [hash, size] = mechanism === 'SCRAM-SHA-1' ? ['sha1', 20] : ['sha256', 32];
    const secret =
      hash === 'sha1'
        ? createHash('md5').update(`${user}:mongo:${password}`).digest('hex')
        : password.normalize('NFKC');
    const salted = pbkdf2Sync(secret, Buffer.from(salt!, 'base64'), Number(iterations), size, hash);
    const key = createHmac(hash, salted).update('Client Key').digest();
    const last = `c=biws,r=${nonce}`;
    const signature = createHmac(hash, createHash(hash).update(key).digest())
      .update(`${first},${challenge},${last}`)
      .digest();
    const proof = Buffer.from(key.map((byte, i) => byte ^ signature[i]!)).toString('base64');
    const step = (payload: string) =>
      this.send([
        { saslContinue: 1, conversationId: start!.conversationId, payload: Buffer.from(payload), $db },
      ]);
    let [reply] = await step(`${last},p=${proof}`);
    // Before 4.4, the server needs an empty exchange at the end.
    if (reply!.ok && !reply!.done) [reply] = await step('');
    return Boolean(reply!.ok);
  }

  close(): void {
    this.channel.close();
  }
}
