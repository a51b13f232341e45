// How processes end: codes, signals, and what they print at last.
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { show, tried } = require('./situations.cjs');

/** What a program has printed, without what is there by chance. */
const plain = (text) =>
  text
    .replace(/x{50,}/g, ({ length }) => `${length} times x`)
    .replaceAll(process.execPath, 'NODE')
    .replace(/\(node:\d+\)/g, '(node:PID)')
    .replace(/^\s+at .*\n/gm, '')
    .replace(/^----- Native stack trace(.|\n)*/m, '')
    // Simulated programs leave that out: what a run prints is the same with every release of a major version.
    .replace(/\nNode\.js v.*\n/g, '')
    .replace(/^node:[\w/]+:\d+$/gm, 'node:PLACE');

/** A situation: a program of its own, with these arguments of Node. */
const run =
  (code, ...args) =>
  async () => {
    const child = spawn(process.execPath, [...args, '-e', code], { stdio: ['ignore', 'pipe', 'pipe'] });
    let [out, errors] = ['', ''];
    child.stdout.on('data', (text) => (out += text));
    child.stderr.on('data', (text) => (errors += text));
    return [...(await once(child, 'close')), plain(out), plain(errors)];
  };

/** A program whose HTTP/2 server does that when a client pings it. */
const pinged = (act) => `
  const http2 = require('node:http2');
  const server = http2.createServer().on('session', (session) => session.on('ping', () => { ${act} }));
  server.listen(0, '127.0.0.1', () => {
    const session = http2.connect('http://127.0.0.1:' + server.address().port);
    session.on('error', () => {}).on('connect', () => session.ping(() => {}));
  })`;

show({
  'an exit code that is set': run(
    `process.exitCode = 3; process.on('exit', (code) => console.log(code, process.exitCode))`,
  ),
  'a listener changes the code': run(`process.on('exit', () => { process.exitCode = 9 }); process.exit(1)`),
  'codes beyond a byte, and in a text': async () =>
    Promise.all(['-1', '300', '"23"'].map(async (code) => (await run(`process.exit(${code})`)())[0])),
  'exit within exit': run(
    `process.on('exit', (code) => { console.log(code); process.exit(code + 1) }); process.exit(4)`,
  ),
  'codes that are none': run(
    `for (const code of ['5', 'x', 1.5, null, {}]) try { process.exitCode = code; console.log(process.exitCode) } catch (e) { console.log(e.code, e.message) }`,
  ),
  'what goes on before the end': run(
    `let n = 0; process.on('beforeExit', (code) => { console.log('before', code); if (n++ < 2) setTimeout(() => console.log('more'), 1) });
    process.on('exit', () => { console.log('exit'); setTimeout(() => console.log('never')); Promise.resolve().then(() => console.log('never')) })`,
  ),
  'an error that nobody catches': run(
    `process.on('exit', (code) => console.log(code)); throw new TypeError('bad')`,
  ),
  'something else that is thrown': run('throw { some: 1 }'),
  'null that is thrown': run('throw null'),
  'an error with fields and a cause': run(
    `setTimeout(() => { throw Object.assign(new Error('outer', { cause: new Error('inner') }), { code: 'E_OWN', list: [1] }) })`,
  ),
  'an error in the listener for errors': run(
    `process.on('uncaughtException', () => { throw new Error('again') }); throw new Error('first')`,
  ),
  'an error in the listener of the end': run(`process.on('exit', () => { throw new Error('late') })`),
  'errors that are watched': run(
    `process.on('uncaughtExceptionMonitor', (e, origin) => console.log(e.message, origin)); Promise.reject(new Error('no'))`,
  ),
  'errors that are captured': run(
    `process.setUncaughtExceptionCaptureCallback((e) => console.log(e.message)); setTimeout(() => console.log('on')); throw new Error('kept')`,
  ),
  'a rejection that nobody handles': run(
    `process.on('exit', (code) => console.log(code)); Promise.reject(new Error('no')); setTimeout(() => console.log('never'))`,
  ),
  'a rejection without an error': run(`Promise.reject({ a: 1 })`),
  'a rejection that is handled late': run(
    `process.on('unhandledRejection', (reason, promise) => { console.log(reason); setTimeout(() => promise.catch(() => {})) });
    process.on('rejectionHandled', () => console.log('handled')); Promise.reject('why')`,
  ),
  'rejections that only warn': run(
    `Promise.reject(new Error('no')); setTimeout(() => console.log('on'))`,
    '--unhandled-rejections=warn',
  ),
  'strict rejections': run(
    `process.on('uncaughtException', (e, origin) => console.log(origin)); process.on('unhandledRejection', () => console.log('too')); Promise.reject(new Error('no'))`,
    '--unhandled-rejections=strict',
  ),
  warnings: run(
    `process.on('warning', ({ name, code }) => console.log(name, code)); process.emitWarning('careful', 'Own', 'OWN1');
    process.emitWarning('old', 'DeprecationWarning', 'DEP'); process.emitWarning('old', 'DeprecationWarning', 'DEP'); process.emitWarning('text', { detail: 'more' })`,
  ),
  'many listeners': run(
    `const e = new (require('events'))(); for (let i = 0; i < 11; i++) e.on('x', () => {})`,
  ),
  'an old way to make a buffer': run(`new Buffer(1)`),
  'an error event without a listener': run(`new (require('events'))().emit('error', new Error('unheard'))`),
  'an await that never ends': async () =>
    (
      await run(
        `process.on('exit', (code) => console.log(code)); await new Promise(() => {})`,
        '--input-type=module',
      )()
    ).slice(0, 3),
  'the warning of an await that never ends': run('await new Promise(() => {})', '--input-type=module'),
  'a module that is missing': run(`require('./nowhere')`),
  'a mistake in the text': run('eval("let = = 1")'),
  'its own signal': run(
    `process.on('exit', () => console.log('never')); process.kill(process.pid, 'SIGTERM'); setInterval(() => {}, 9)`,
  ),
  'a signal that is handled once': run(
    `process.once('SIGTERM', (name, number) => { console.log(name, number); process.kill(process.pid, 'SIGTERM') });
    setInterval(() => {}, 9); process.kill(process.pid, 'SIGTERM')`,
  ),
  'an interrupt': run(`process.kill(process.pid, 'SIGINT'); setInterval(() => {}, 9)`),
  'listening for a signal keeps nothing alive': run(`process.on('SIGUSR2', () => {}); console.log('end')`),
  'giving up': run('process.abort()'),
  'long output before the end': run(`process.stdout.write('x'.repeat(200_000), () => process.exit(2))`),
  'input that is nothing': run(`process.stdin.on('end', () => console.log('end')).resume()`),
  'what it was started with': run(
    `console.log(process.argv.length, process.execArgv, __filename, require.main === module, process.stdout.isTTY)`,
    '--no-warnings',
  ),
  'classes of its arguments': run(
    `for (const { constructor } of [process.argv, process.execArgv]) console.log(constructor === Array)`,
  ),
  'a garbage collector': run(`console.log(typeof gc, gc())`, '--expose-gc'),
  'what it is called': run(`console.log(process.argv0, process.title)`),
  'a program as a module': run(
    `console.log(import.meta.url.slice(0, 5), typeof require, this)`,
    '--input-type=module',
  ),
  'wrong arguments': () => [
    tried(() => process.kill(process.pid, 'SIGNOPE')),
    tried(() => process.kill('x')),
    tried(() => process.kill(2 ** 22 + 5, 0)),
    tried(() => process.chdir('/nowhere')).code,
    tried(() => void process.on('SIGKILL', () => {})),
    tried(() => process.setuid('nobody-here')),
    tried(() => process.hrtime(5)),
    tried(() => process.umask('9')),
    tried(() => process.nextTick(1)),
    tried(() => process.emitWarning(5)),
  ],
  'what it says of itself': () => [
    Object.keys(process.memoryUsage()),
    Object.keys(process.resourceUsage()),
    Object.keys(process.cpuUsage()),
    Object.keys(process.release),
    Object.keys(process.versions).length > 10,
    typeof process.hrtime.bigint(),
    [
      process.platform,
      process.arch,
      process.version,
      process.exitCode === undefined,
      process.connected === undefined,
    ],
    process.allowedNodeEnvironmentFlags.has('--max-old-space-size'),
    Object.keys(process.features).sort(),
    typeof process.constrainedMemory?.(),
    typeof process.availableMemory?.(),
  ],
  // Native code calls these listeners, and can't pass on what they throw.
  'an error in a listener of HTTP/2': run(pinged(`throw new Error('mine')`)),
  'the same with a handler': run(
    `process.on('uncaughtException', ({ message }) => { console.log(message); process.exit(4) }); ${pinged(`throw new Error('mine')`)}`,
  ),
  'an exit in a listener of HTTP/2': run(pinged('process.exit(5)')),
  'an end right after an HTTP/2 session': run(`
    const http2 = require('node:http2');
    const server = http2.createServer((_, answer) => answer.end('hello')).listen(0, '127.0.0.1', () => {
      const session = http2.connect('http://127.0.0.1:' + server.address().port);
      session.request().resume().on('close', () => { session.close(); server.close(); setImmediate(() => process.exit(6)) });
    })`),
});
