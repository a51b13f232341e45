// Parts of Node that are C++ below: compression, cryptography, contexts of asynchronous calls, streams of the web.
const async_hooks = require('node:async_hooks');
const crypto = require('node:crypto');
const { EventEmitter, on, once } = require('node:events');
const fs = require('node:fs');
const { PerformanceObserver, performance } = require('node:perf_hooks');
const stream = require('node:stream');
const { pipeline } = require('node:stream/promises');
const { setTimeout: sleep } = require('node:timers/promises');
const util = require('node:util');
const v8 = require('node:v8');
const vm = require('node:vm');
const zlib = require('node:zlib');
const { show, errorOf, tried } = require('./situations.cjs');

const outcome = (promise) => promise.then((value) => value, errorOf);
const text = 'some text '.repeat(50);
const hex = (data) => Buffer.from(data).toString('hex');

show({
  compression: async () => {
    const seen = [];
    for (const [pack, unpack] of [
      ['gzip', 'gunzip'],
      ['deflate', 'inflate'],
      ['deflateRaw', 'inflateRaw'],
      ['brotliCompress', 'brotliDecompress'],
    ]) {
      const packed = await util.promisify(zlib[pack])(text);
      seen.push(
        packed.equals(zlib[`${pack}Sync`](text)),
        String(zlib[`${unpack}Sync`](packed)) === text,
        await outcome(util.promisify(zlib[unpack])(packed.subarray(0, 10))),
        await outcome(util.promisify(zlib[unpack])(Buffer.from('nothing of the kind'))),
        tried(() => zlib[`${unpack}Sync`](packed, { maxOutputLength: 9 })),
      );
    }
    return seen;
  },
  'compression in pieces': async (log) => {
    const gzip = zlib.createGzip({ level: 1 });
    const unpacked = gzip.pipe(zlib.createGunzip()).setEncoding('utf8');
    unpacked.on('data', (data) => log.push(data));
    gzip.write('first');
    await new Promise((resolve) => gzip.flush(resolve));
    await sleep(10);
    log.push('flushed');
    gzip.end('last');
    await once(unpacked, 'end');
    await gzip.closed;
    log.push(gzip.bytesWritten, gzip.destroyed);
  },
  digests: async () => [
    crypto.createHash('sha256').update('a').copy().digest('hex'),
    crypto.createHash('shake128', { outputLength: 4 }).update('a').digest('hex'),
    crypto.createHmac('md5', 'key').update('a').digest('base64url'),
    hex(crypto.pbkdf2Sync('word', 'salt', 10, 8, 'sha512')),
    hex(await util.promisify(crypto.scrypt)('word', 'salt', 8, { N: 16 })),
    hex(crypto.hkdfSync('sha256', 'key', 'salt', 'info', 8)),
    hex(await crypto.subtle.digest('SHA-1', Buffer.from('a'))),
    tried(() => crypto.createHash('nothing')),
    tried(() => crypto.createHash('md5').update(5)),
    tried(() => {
      const hash = crypto.createHash('md5');
      hash.digest();
      hash.digest();
    }),
    tried(() => crypto.timingSafeEqual(Buffer.alloc(1), Buffer.alloc(2))),
    tried(() => crypto.scryptSync('word', 'salt', 8, { N: 15 })),
  ],
  ciphers: () => {
    const [key, iv] = [Buffer.alloc(32, 1), Buffer.alloc(12, 2)];
    const cipher = crypto.createCipheriv('aes-256-gcm', key, iv).setAAD(Buffer.from('more'));
    const secret = cipher.update('text', 'utf8', 'hex') + cipher.final('hex');
    const open = (tag) => {
      const decipher = crypto
        .createDecipheriv('aes-256-gcm', key, iv)
        .setAAD(Buffer.from('more'))
        .setAuthTag(tag);
      return decipher.update(secret, 'hex', 'utf8') + decipher.final('utf8');
    };
    return [
      secret,
      open(cipher.getAuthTag()),
      tried(() => open(Buffer.alloc(16))),
      tried(() => crypto.createCipheriv('aes-256-cbc', 'short', iv)),
      tried(() => crypto.createCipheriv('rot13', key, iv)),
    ];
  },
  'keys and signatures': async () => {
    const { privateKey, publicKey } = await util.promisify(crypto.generateKeyPair)('ed25519');
    const signature = crypto.sign(null, Buffer.from('a'), privateKey);
    const [ann, bob] = ['prime256v1', 'prime256v1'].map((curve) => crypto.createECDH(curve));
    ann.generateKeys();
    bob.generateKeys();
    return [
      crypto.verify(null, Buffer.from('a'), publicKey, signature),
      crypto.verify(null, Buffer.from('b'), publicKey, signature),
      ann.computeSecret(bob.getPublicKey()).equals(bob.computeSecret(ann.getPublicKey())),
      publicKey.export({ type: 'spki', format: 'pem' }).split('\n')[0],
      Object.keys(publicKey.export({ format: 'jwk' })),
      tried(() => crypto.createPrivateKey('nonsense')),
      tried(() => crypto.createPublicKey('nonsense')),
    ];
  },
  chance: () => [
    /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab]/.test(crypto.randomUUID()),
    crypto.randomBytes(5).length,
    crypto.randomInt(3, 4),
    tried(() => crypto.randomInt(3, 3)),
    tried(() => crypto.randomBytes(-1)),
    crypto.getRandomValues(new Uint8Array(3)).length,
    tried(() => crypto.webcrypto.getRandomValues(new Uint8Array(70_000))),
  ],
  'contexts of calls': async (log) => {
    const context = new async_hooks.AsyncLocalStorage();
    const note = (what) => log.push([what, context.getStore()]);
    const emitter = new EventEmitter();
    emitter.on('event', () => note('event'));
    await context.run('run', async () => {
      setTimeout(note, 1, 'timeout');
      setImmediate(note, 'immediate');
      process.nextTick(note, 'tick');
      queueMicrotask(() => note('microtask'));
      fs.stat('/', () => note('file'));
      crypto.randomBytes(1, () => note('chance'));
      context.exit(() => note('exit'));
      await null;
      note('await');
      await sleep(30);
      note('await of a timer');
    });
    note('outside');
    const snapshot = context.run('snapshot', () => async_hooks.AsyncLocalStorage.snapshot());
    const bound = context.run('bound', () => async_hooks.AsyncResource.bind(() => note('bound')));
    context.enterWith('entered');
    snapshot(note, 'snapshot');
    bound();
    emitter.emit('event');
    // What is ready first depends on the machine.
    log.sort();
  },
  'hooks of asynchronous calls': async () => {
    const kinds = new Set();
    const hook = async_hooks.createHook({ init: (_, kind) => kinds.add(kind) }).enable();
    setTimeout(() => {}, 1);
    setImmediate(() => {});
    fs.stat('/', () => {});
    process.nextTick(() => {});
    await sleep(5);
    hook.disable();
    return [...kinds].sort();
  },
  'streams that fail': async (log) => {
    const source = stream.Readable.from(['a', 'b']);
    log.push(
      await outcome(
        pipeline(
          source,
          async function* (chunks) {
            for await (const chunk of chunks) {
              yield chunk;
              throw new Error('amid');
            }
          },
          new stream.PassThrough(),
        ),
      ),
      source.destroyed,
    );
    const cut = new stream.PassThrough();
    stream.finished(cut, (error) => log.push(errorOf(error)));
    cut.destroy();
    const slow = new stream.Writable({ highWaterMark: 3, write: (_, __, done) => setTimeout(done, 1) });
    log.push(slow.write('ab'), slow.write('cd'), slow.writableNeedDrain);
    await once(slow, 'drain');
    slow.end();
    slow.write('late', (error) => log.push(errorOf(error)));
    log.push(errorOf((await once(slow, 'error'))[0]));
  },
  'streams of the web': async () => {
    const packed = new Blob([text]).stream().pipeThrough(new CompressionStream('gzip'));
    const all = await new Response(packed.pipeThrough(new DecompressionStream('gzip'))).text();
    const wrong = new Blob(['nonsense']).stream().pipeThrough(new DecompressionStream('gzip'));
    return [all === text, (await outcome(new Response(wrong).text())).name];
  },
  'events one after another': async (log) => {
    const emitter = new EventEmitter({ captureRejections: true });
    const controller = new AbortController();
    setTimeout(() => {
      for (const n of [1, 2]) emitter.emit('count', n);
      setTimeout(() => controller.abort(), 1);
    }, 1);
    try {
      for await (const [n] of on(emitter, 'count', { signal: controller.signal })) log.push(n);
    } catch (error) {
      log.push(errorOf(error));
    }
    emitter.on('fail', async () => {
      throw new Error('rejected');
    });
    emitter.emit('fail');
    log.push(errorOf((await once(emitter, 'error'))[0]));
  },
  'measures of time': async () => {
    const seen = [];
    const observer = new PerformanceObserver((list) => {
      for (const { name, entryType } of list.getEntries()) seen.push([name, entryType]);
    });
    observer.observe({ entryTypes: ['mark', 'measure'] });
    performance.mark('a');
    await sleep(5);
    seen.push(performance.measure('since a', 'a').duration >= 4);
    await sleep(5);
    observer.disconnect();
    return [...seen, tried(() => performance.measure('b', 'nothing'))];
  },
  'code in other contexts': () => [
    vm.runInNewContext('a + 1', { a: 1 }),
    tried(() => vm.runInNewContext('process')),
    tried(() => vm.runInNewContext('while (true);', {}, { timeout: 20 })),
    tried(() => new vm.Script('let = =', { filename: 'own.js' })),
    Array.isArray(vm.runInNewContext('[]')),
    vm.isContext({}),
  ],
  'values as bytes': () => [
    util.isDeepStrictEqual(v8.deserialize(v8.serialize({ a: new Map([[1, new Date(0)]]), b: 1n })), {
      a: new Map([[1, new Date(0)]]),
      b: 1n,
    }),
    tried(() => v8.serialize(() => {})),
    tried(() => structuredClone(Symbol('a'))),
    tried(() => v8.deserialize(Buffer.from('x'))),
  ],
});
