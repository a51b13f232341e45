// @module-tag slow
// The nightly tier must not load this file: its MongoDB 4.2 is too old for the Node.js driver.
import { MongoClient, ObjectId } from 'mongodb';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Contents } from '../../../../src/core/protocols/contents.ts';
import { MONGODB } from '../../../../src/core/protocols/mongodb/mongodb.ts';
import { temporaryDirectory } from '../../../../src/core/runtime/temporary-directory.ts';
import { MONGOD, PYMONGO } from '../../../suite/requirements.ts';
import { channelTo, decode, recordingProxy } from '../loopback.ts';
import { runPython, startServer } from '../server-process.ts';

await MONGODB.load!();

test.runIf(MONGOD.isMet())(
  'decodes a real driver, and reads a real server',
  { timeout: 120_000 },
  async () => {
    const directory = temporaryDirectory('mongodb');
    const server = await startServer('mongod', (port) => [
      '--port',
      port,
      '--dbpath',
      directory.path,
      '--replSet',
      'rs',
      '--nounixsocket',
    ]);
    const proxy = await recordingProxy(server.port);
    const url = (port: number, login = '') => `mongodb://${login}127.0.0.1:${port}/app?directConnection=true`;
    const admin = new MongoClient(url(server.port));
    const client = new MongoClient(`${url(proxy.port, 'ann:secret@')}&compressors=zlib&maxPoolSize=1`);
    onTestFinished(async () => {
      await Promise.all([admin.close(), client.close()]);
      proxy.close();
      await server.stop();
      directory.remove();
    });
    await admin
      .db('admin')
      .command({ replSetInitiate: { _id: 'rs', members: [{ _id: 0, host: `127.0.0.1:${server.port}` }] } });
    await vi.waitFor(
      () => admin.db().command({ createUser: 'ann', pwd: 'secret', roles: ['readWrite'] }),
      60_000,
    );
    for (const name of ['large', 'same'])
      await admin
        .db()
        .collection(name)
        .insertMany(Array.from({ length: 2_000 }, (_, n) => ({ n })));
    await admin.db().collection('tokens').createIndex({ at: 1 }, { expireAfterSeconds: 60 });
    const [contents, late] = [1, 2].map(() =>
      MONGODB.contents!(
        { connect: () => channelTo(server.port), environment: {}, passwords: [] },
        { database: 'app' },
      ),
    ) as [Contents, Contents];
    await contents.begin();

    const token = { _id: new ObjectId('a'.repeat(24)), at: new Date('2100-01-01') };
    await client.withSession((session) =>
      session.withTransaction(async () => {
        await client
          .db()
          .collection('large')
          .updateOne({ n: 1 }, { $set: { n: -1 } }, { session });
        await client.db().collection('tokens').insertOne(token, { session });
        expect(await contents.changes()).toEqual({});
        await late.begin();
      }),
    );
    await expect(client.db().collection('tokens').insertOne(token)).rejects.toThrow('E11000');

    const { calls, logins } = proxy.conversations
      .map((one) => decode(MONGODB, one))
      .find((one) => one.calls.length > 0)!;
    expect(logins).toEqual([{ database: 'app', user: 'ann' }]);
    expect(calls).toMatchObject([
      { transaction: 'begin', effect: 'uncommitted', result: { rows: 1 } },
      { transaction: 'inside', writes: ['tokens'] },
      { text: 'commitTransaction', effect: 'write', writes: ['large', 'tokens'] },
      { effect: 'write', result: { error: expect.stringContaining('E11000') } },
    ]);
    expect(await late.changes()).toEqual(await contents.changes());
    const _id = expect.any(String);
    expect(await contents.changes()).toEqual({
      large: { added: [{ _id, n: -1 }], removed: [{ _id, n: 1 }] },
      tokens: {
        added: [
          { _id: 'a'.repeat(24), at: '2100-01-01T00:00:00.000Z', $expires: '2100-01-01T00:01:00.000Z' },
        ],
        removed: [],
      },
    });
  },
);

test.runIf(MONGOD.isMet())('logs in with SCRAM and a known password', { timeout: 120_000 }, async () => {
  const directory = temporaryDirectory('mongodb');
  const server = await startServer('mongod', (port) => [
    '--port',
    port,
    '--dbpath',
    directory.path,
    '--auth',
    '--nounixsocket',
  ]);
  const first = new MongoClient(`mongodb://127.0.0.1:${server.port}`);
  const root = new MongoClient(`mongodb://root:secret@127.0.0.1:${server.port}`);
  onTestFinished(async () => {
    await Promise.all([first.close(), root.close()]);
    await server.stop();
    directory.remove();
  });
  await first.db('admin').command({ createUser: 'root', pwd: 'secret', roles: ['root'] });
  await root
    .db('app')
    .command({ createUser: 'ann', pwd: 'old', roles: ['read'], mechanisms: ['SCRAM-SHA-1'] });
  const begin = (environment: Record<string, string>, passwords: string[]) =>
    MONGODB.contents!(
      { connect: () => channelTo(server.port), environment, passwords },
      { database: 'app', user: 'ann' },
    ).begin();
  await begin({ MONGO_INITDB_ROOT_USERNAME: 'root' }, ['wrong', 'secret']);
  await begin({}, ['wrong', 'old']);
  await expect(begin({}, ['wrong'])).rejects.toThrow('authentication');
});

test.runIf(MONGOD.isMet() && PYMONGO.isMet())(
  'decodes the calls of PyMongo',
  { timeout: 120_000 },
  async () => {
    const directory = temporaryDirectory('mongodb');
    const server = await startServer('mongod', (port) => [
      '--port',
      port,
      '--dbpath',
      directory.path,
      '--nounixsocket',
    ]);
    const proxy = await recordingProxy(server.port);
    onTestFinished(async () => {
      proxy.close();
      await server.stop();
      directory.remove();
    });
    await runPython(`
import pymongo
users = pymongo.MongoClient('127.0.0.1', ${proxy.port}).app.users
users.insert_many([{'_id': 1}, {'_id': 2}])
list(users.find({'_id': 2}))`);
    expect(proxy.conversations.flatMap((one) => decode(MONGODB, one, () => 7).calls)).toMatchObject([
      { text: 'users.insert [{"_id":1},{"_id":2}]', result: { rows: 2 } },
      { text: 'users.find {"_id":2}', result: { rows: 1 } },
    ]);
  },
);
