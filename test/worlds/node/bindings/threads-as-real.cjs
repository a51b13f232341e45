// Prints what a program sees of its threads in many situations. Simulated and real machines must print the same.
const { once } = require('node:events');
const { createSecretKey } = require('node:crypto');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { open } = require('node:fs/promises');
const { setTimeout: sleep } = require('node:timers/promises');
const {
  BroadcastChannel,
  MessageChannel,
  receiveMessageOnPort,
  setEnvironmentData,
  SHARE_ENV,
  Worker,
} = require('node:worker_threads');

/** All messages of a thread with this program, in their order. */
async function run(code, options, act = async () => {}) {
  const thread = new Worker(`const { parentPort, workerData } = require('node:worker_threads');\n${code}`, {
    eval: true,
    ...options,
  });
  const log = [];
  // It comes by another port than messages do, so either may be first.
  thread.on('online', () => log.unshift('online'));
  thread.on('message', (message) => log.push(['message', message]));
  thread.on('error', (error) => log.push(['error', error instanceof Error, error.name, error.message]));
  const exit = new Promise((resolve) => thread.on('exit', resolve));
  const seen = await act(thread);
  const end = await exit;
  return [...log, seen, end];
}

/** What a thread makes of a value that it is sent, or the error that says why it can't be sent. */
async function sent(value, transfer, look) {
  const thread = new Worker(
    `const { parentPort } = require('node:worker_threads');
    parentPort.once('message', async (value) => parentPort.postMessage(await (${look})(value)));`,
    { eval: true },
  );
  try {
    thread.postMessage(value, transfer);
    const [answer] = await once(thread, 'message');
    return answer;
  } catch ({ name, message, code }) {
    return [name, message.split('\n')[0], code];
  } finally {
    await thread.terminate();
  }
}

const situations = {
  'an error nobody catches': () => run('throw new TypeError("bad")'),
  'process.exit': () => run('process.on("exit", (code) => parentPort.postMessage(code)); process.exit(5)'),
  'nothing to do': () => run(''),
  output: () =>
    run('console.log("line"); process.stdout.write("more")', { stdout: true }, async (thread) => {
      let text = '';
      for await (const chunk of thread.stdout) text += chunk;
      return text;
    }),
  input: () =>
    run(
      'process.stdin.on("data", (data) => parentPort.postMessage(String(data)))',
      { stdin: true },
      (thread) => {
        thread.stdin.end('typed');
      },
    ),
  terminate: () =>
    run('setInterval(() => {}, 10)', {}, async (thread) => {
      await once(thread, 'online');
      return thread.terminate();
    }),
  'terminate while it waits': () =>
    run('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)', {}, async (thread) => {
      await once(thread, 'online');
      await sleep(50);
      return thread.terminate();
    }),
  'terminate while it works': () =>
    run('for (;;) require("node:fs").statSync("/")', {}, async (thread) => {
      await once(thread, 'online');
      await sleep(50);
      return thread.terminate();
    }),
  async environment() {
    setEnvironmentData('key', { deep: [1] });
    const shared = await run('process.env.SHARED = "changed"', { env: SHARE_ENV });
    const own = await run('parentPort.postMessage([process.env.OWN, process.env.SHARED])', {
      env: { OWN: 5 },
    });
    const data = await run(
      'parentPort.postMessage(require("node:worker_threads").getEnvironmentData("key"))',
    );
    return [shared, process.env.SHARED, own, data];
  },
  'arguments, flags, limits and an environment of its own': () =>
    run(
      `const { resourceLimits } = require('node:worker_threads');
      const { argv, execArgv, env } = process;
      parentPort.postMessage([argv.slice(1), execArgv, resourceLimits, env.OWN, env.HOME]);
      process.emitWarning('careful');
      process.on('warning', () => parentPort.postMessage('warned'));`,
      {
        ...{ argv: ['--own', 5], execArgv: ['--no-warnings'], env: { OWN: 'x' } },
        resourceLimits: {
          maxOldGenerationSizeMb: 100,
          maxYoungGenerationSizeMb: 8,
          codeRangeSizeMb: 16,
          stackSizeMb: 2,
        },
      },
    ),
  'a module that is required first': async () => {
    const file = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'threads-')), 'first.cjs');
    fs.writeFileSync(file, 'globalThis.first = true');
    return run('parentPort.postMessage([globalThis.first, process.execArgv.length])', {
      execArgv: ['--require', file],
    });
  },
  'threads of threads': () =>
    run(
      `const { Worker, isMainThread, threadId } = require('node:worker_threads');
      const inner = new Worker('require("node:worker_threads").parentPort.postMessage("inner")', { eval: true });
      inner.on('message', (message) => parentPort.postMessage([message, isMainThread, threadId > 0]));`,
    ),
  async 'a broadcast'() {
    const channel = new BroadcastChannel('news');
    const got = [];
    channel.onmessage = ({ data }) => got.push(data);
    const seen = await run(
      `const channel = new BroadcastChannel('news');
      channel.onmessage = ({ data }) => { parentPort.postMessage(data); channel.close(); };
      channel.postMessage('from the thread');`,
      {},
      async () => {
        while (got.length === 0) await sleep(5);
        channel.postMessage('to all');
      },
    );
    channel.close();
    return [got, seen];
  },
  async 'messages that wait'() {
    const { port1, port2 } = new MessageChannel();
    port1.postMessage('first');
    port1.postMessage(new Map([['second', new Date(0)]]));
    const all = [receiveMessageOnPort(port2), receiveMessageOnPort(port2), receiveMessageOnPort(port2)];
    port1.postMessage('last');
    port1.close();
    const rest = [];
    port2.on('message', (message) => rest.push(message));
    await once(port2, 'close');
    return [all, all[1].message instanceof Map, rest];
  },
  async 'messages of a port that is closed already'() {
    const { port1, port2 } = new MessageChannel();
    port1.postMessage('kept');
    port1.close();
    await sleep(20);
    const kept = receiveMessageOnPort(port2);
    const other = new MessageChannel();
    const seen = await run(
      `parentPort.once('message', (port) => {
        port.on('message', (text) => parentPort.postMessage(text));
        port.on('close', () => parentPort.postMessage('closed'));
      });`,
      {},
      (thread) => {
        thread.postMessage(other.port1, [other.port1]);
        other.port2.postMessage('sent');
        other.port2.close();
      },
    );
    return [kept, seen];
  },
  'plain data': () =>
    sent({ date: new Date(0), map: new Map([[1, new Set([2])]]), big: 1n }, [], (value) => [
      value.date instanceof Date,
      value.map instanceof Map,
      [...value.map.get(1)],
      String(value.big),
    ]),
  'an error': () =>
    sent(new RangeError('far', { cause: 'why' }), [], (error) => [
      error instanceof RangeError,
      error.message,
      error.cause,
    ]),
  async 'memory that is given away'() {
    const memory = new ArrayBuffer(8);
    const there = await sent(memory, [memory], (value) => [value instanceof ArrayBuffer, value.byteLength]);
    return [there, memory.byteLength];
  },
  'a function': () =>
    sent(
      () => {},
      [],
      () => 0,
    ),
  'a port in a list': async () => {
    const { port1, port2 } = new MessageChannel();
    const answer = once(port1, 'message');
    const there = await sent({ list: [port2] }, [port2], ({ list: [port] }) => {
      port.postMessage('through the port');
      return port.constructor.name;
    });
    return [there, (await answer)[0]];
  },
  'a port that stays': () => sent({ port: new MessageChannel().port1 }, [], () => 0),
  'a blob': () => sent(new Blob(['text']), [], (blob) => blob.text()),
  'a key': () => sent(createSecretKey(Buffer.from('secret')), [], (key) => key.export().toString()),
  'a stream': () => {
    const stream = new ReadableStream({
      start(controller) {
        controller.enqueue('chunk');
        controller.close();
      },
    });
    return sent(stream, [stream], async (given) => (await given.getReader().read()).value);
  },
  'an open file': async () => {
    const file = await open(__filename);
    return sent(file, [file], async (given) => String(await given.readFile()).length);
  },
  'waits that are woken, and others': async () => {
    const shared = new Int32Array(new SharedArrayBuffer(16));
    const thread = new Worker(
      `const { parentPort, workerData: shared } = require('node:worker_threads');
      parentPort.once('message', () => {
        setTimeout(() => { Atomics.store(shared, 1, 7); Atomics.notify(shared, 1); }, 50);
      });`,
      { eval: true, workerData: shared },
    );
    await once(thread, 'online');
    const { value } = Atomics.waitAsync(shared, 1, 0);
    thread.postMessage('go');
    const waited = [
      Atomics.wait(shared, 2, 0, 20),
      Atomics.wait(shared, 2, 1),
      Atomics.wait(shared, 1, 0, 5_000),
    ];
    return [...waited, await value, shared[1], Atomics.notify(shared, 1)];
  },
  'threads that spin': async () => {
    const shared = new Int32Array(new SharedArrayBuffer(8));
    const thread = new Worker(
      `const { workerData: shared } = require('node:worker_threads');
      Atomics.store(shared, 0, 1);
      setTimeout(() => Atomics.store(shared, 1, 1), 10);`,
      { eval: true, workerData: shared },
    );
    while (Atomics.load(shared, 0) === 0);
    while (Atomics.compareExchange(shared, 1, 1, 2) !== 1);
    return [...shared, ...(await once(thread, 'exit'))];
  },
};

(async () => {
  const seen = {};
  for (const [name, situation] of Object.entries(situations)) seen[name] = await situation();
  console.log(JSON.stringify(seen));
})();
