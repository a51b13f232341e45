// Prints what a program sees of other processes that it starts. Simulated and real machines must print the same.
const { exec, execFile, execFileSync, execSync, fork, spawn, spawnSync } = require('node:child_process');
const dgram = require('node:dgram');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const os = require('node:os');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');

const NODE = process.execPath;

/** Runs a program in the text of a command. Answers its outputs and its end. */
async function run(code, { input, ...options } = {}) {
  const child = spawn(NODE, ['-e', code], options);
  const seen = { out: '', err: '' };
  child.stdout?.on('data', (data) => (seen.out += data));
  child.stderr?.on('data', (data) => (seen.err += data));
  child.stdin?.end(input);
  const [status, signal] = await once(child, 'close');
  return [seen.out, seen.err, status, signal];
}

/** The fields of an error that don't depend on the machine. */
const plain = ({ code, status, signal, killed, syscall }) => ({
  ...{ code, status, signal, killed },
  syscall: syscall?.replace(NODE, 'node'),
});

const answerOf = (...args) =>
  new Promise((resolve) =>
    args[0](...args.slice(1), (error, out, err) => resolve([error && plain(error), out, err])),
  );

const thrownBy = (act) => {
  try {
    return String(act());
  } catch (error) {
    return [plain(error), String(error.stdout), String(error.stderr)];
  }
};

const situations = {
  'outputs, and an exit code': () => run('console.log("out"); console.error("err"); process.exitCode = 3'),
  'input through a pipe': () => run('process.stdin.pipe(process.stdout)', { input: 'typed' }),
  'input that is read at once': () =>
    run('console.log(require("fs").readFileSync(0, "utf8").length)', { input: 'x'.repeat(200_000) }),
  'input that a thread of the pool awaits': async () => {
    const code = `require('fs').readFile(0, 'utf8', (_, text) => console.log(text));
      setTimeout(() => console.log('meanwhile'), 20);`;
    const child = spawn(NODE, ['-e', code]);
    const [first] = await once(child.stdout, 'data');
    child.stdin.end('typed');
    return [String(first), String((await once(child.stdout, 'data'))[0])];
  },
  'much output': async () => {
    const [out] = await run('process.stdout.write("x".repeat(300_000))');
    return out.length;
  },
  environment: () =>
    run('console.log(process.env.OWN, process.env.OTHER, process.argv.length)', { env: { OWN: 'x' } }),
  'options in the environment': () => {
    const file = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'children ')), 'first.cjs');
    fs.writeFileSync(file, 'globalThis.first = true');
    return run('console.log(globalThis.first, process.execArgv.length)', {
      env: { NODE_OPTIONS: `--no-warnings --require "${file}"` },
    });
  },
  'a signal': async () => {
    const child = spawn(NODE, ['-e', 'console.log("ready"); setInterval(() => {}, 1_000)']);
    await once(child.stdout, 'data');
    const was = [child.kill(), child.killed];
    return [...was, await once(child, 'exit'), child.kill(0)];
  },
  'a signal that is handled': async () => {
    const child = spawn(NODE, [
      '-e',
      'process.on("SIGTERM", () => { console.log("asked"); process.exit(4) }); console.log("ready"); setInterval(() => {}, 1_000)',
    ]);
    await once(child.stdout, 'data');
    child.kill();
    const [data] = await once(child.stdout, 'data');
    return [String(data), await once(child, 'exit')];
  },
  'a process group': async () => {
    const code = `const { spawn } = require('child_process');
      const inner = spawn(process.execPath, ['-e', 'console.log(1); setInterval(() => {}, 1_000)'], { stdio: ['pipe', 'pipe', 'inherit'] });
      inner.stdout.on('data', () => console.log('both run'));
      process.on('SIGUSR2', () => process.kill(0, 'SIGTERM'));`;
    const seen = [];
    for (const signal of ['SIGTERM', 'SIGUSR2']) {
      const child = spawn(NODE, ['-e', code], { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
      await once(child.stdout, 'data');
      process.kill(signal === 'SIGTERM' ? -child.pid : child.pid, signal);
      // It comes once both have closed their output.
      seen.push(await once(child, 'close'));
    }
    return seen;
  },
  'a stopped process': async () => {
    const child = spawn(NODE, ['-e', 'console.log("ready"); setInterval(() => console.log("on"), 20)']);
    let seen = '';
    child.stdout.on('data', (data) => (seen += data));
    while (!seen.includes('on')) await sleep(5);
    child.kill('SIGSTOP');
    await sleep(50);
    const before = seen;
    await sleep(200);
    const stood = seen === before;
    child.kill('SIGCONT');
    await sleep(200);
    child.kill('SIGKILL');
    return [stood, seen.length > before.length, await once(child, 'exit')];
  },
  'signals before its first line': () =>
    Promise.all(
      [['SIGSTOP', 'SIGCONT'], ['SIGTERM']].map((signals) => {
        const child = spawn(NODE, ['-e', '0']);
        for (const signal of signals) child.kill(signal);
        return once(child, 'exit');
      }),
    ),
  'input that nobody reads': async () => {
    const child = spawn(NODE, ['-e', 'process.stdin.destroy(); setTimeout(() => {}, 100)']);
    child.stdin.write('x'.repeat(300_000));
    return plain((await once(child.stdin, 'error'))[0]);
  },
  'no such program': async () => {
    const child = spawn('no-such-program');
    return [typeof child.pid, plain((await once(child, 'error'))[0])];
  },
  'working folders': async () => {
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'children-'));
    fs.mkdirSync(path.join(folder, 'deep/er'), { recursive: true });
    const before = process.cwd();
    process.chdir(folder);
    const seen = ['deep/er', 'none', __filename].map((cwd) =>
      thrownBy(() => execFileSync(NODE, ['-p', 'process.cwd().split("/").slice(-2)'], { cwd })),
    );
    process.chdir(before);
    return seen;
  },
  'an output that is a file': async () => {
    const file = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'children-')), 'log');
    const log = fs.openSync(file, 'a');
    fs.writeSync(log, 'first\n');
    await run('console.log("child")', { stdio: ['ignore', log, log] });
    fs.writeSync(log, 'last\n');
    return fs.readFileSync(file, 'utf8');
  },
  'a loop until a child has made a file': () => {
    const file = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'children-')), 'ready');
    spawn(NODE, ['-e', `require('fs').writeFileSync(${JSON.stringify(file)}, '')`]);
    while (!fs.existsSync(file));
    return fs.existsSync(file);
  },
  'one child into another': async () => {
    const first = spawn(NODE, ['-e', 'console.log("through")'], { stdio: ['ignore', 'pipe', 'inherit'] });
    const second = spawn(NODE, ['-e', 'process.stdin.pipe(process.stdout)'], {
      stdio: [first.stdout, 'pipe', 'inherit'],
    });
    return String((await once(second.stdout, 'data'))[0]);
  },
  exec: async () => [
    await answerOf(exec, `"${NODE}" -p "1 + 1"`),
    await answerOf(exec, `"${NODE}" -e "process.exit(5)"`),
    await answerOf(exec, 'OWN="a b" && echo "$HOME" one   two; false || echo three', {
      env: { HOME: '/there' },
    }),
    await answerOf(exec, 'cd / && exit 3'),
    await answerOf(exec, 'no-such-program -x'),
  ],
  execFile: async () => [
    await answerOf(execFile, NODE, ['-p', '"x".repeat(9)'], { maxBuffer: 5 }),
    await answerOf(execFile, NODE, ['-e', 'setInterval(() => {}, 9)'], { timeout: 300 }),
  ],
  'calls that wait': () => [
    thrownBy(() => execFileSync(NODE, ['-p', '[1, 2].length'])),
    thrownBy(() =>
      execFileSync(NODE, ['-e', 'console.log(1); console.error(2); process.exit(6)'], { stdio: 'pipe' }),
    ),
    thrownBy(() => execSync(`"${NODE}" -e "process.stdin.pipe(process.stdout)"`, { input: 'given' })),
    thrownBy(() => execFileSync('no-such-program')),
    thrownBy(() => execFileSync(NODE, ['-p', '"x".repeat(9)'], { maxBuffer: 5 })),
    {
      ...spawnSync(NODE, ['-e', 'setInterval(() => {}, 9)'], { timeout: 300, encoding: 'utf8' }),
      pid: 0,
      error: 0,
    },
  ],
  'messages by the standard input': async () => {
    const child = spawn(NODE, ['-e', 'process.stdin'], { stdio: ['ipc', 'ignore', 'ignore'] });
    const closed = once(child, 'disconnect');
    return [await once(child, 'exit'), await closed];
  },
  'messages between processes': async () => {
    const seen = [];
    for (const serialization of ['json', 'advanced']) {
      const child = fork(__filename, ['child'], { serialization });
      child.send({ date: new Date(0), list: [1] });
      seen.push((await once(child, 'message'))[0]);
      child.disconnect();
      seen.push(await once(child, 'exit'));
    }
    return seen;
  },
  'connections end before their process is gone': async () => {
    const code = `const server = require('net').createServer(() => process.exit());
      server.listen(0, '127.0.0.1', () => console.log(server.address().port));`;
    const child = spawn(NODE, ['-e', code]);
    const seen = [];
    const client = net.connect(Number((await once(child.stdout, 'data'))[0]), '127.0.0.1').resume();
    for (const event of ['end', 'error']) client.on(event, () => seen.push('connection'));
    child.on('exit', () => seen.push('process'));
    await once(child, 'exit');
    return seen;
  },
  'datagrams for a child': async () => {
    const child = fork(__filename, ['child']);
    const [socket, client] = [dgram.createSocket('udp4'), dgram.createSocket('udp4')];
    socket.bind(0, '127.0.0.1');
    await once(socket, 'listening');
    const { port } = socket.address();
    child.send('datagrams', socket);
    await once(child, 'message');
    socket.close();
    client.send('hello', port, '127.0.0.1');
    const [data] = await once(client, 'message');
    client.close();
    child.kill();
    return String(data);
  },
  'a server that is given away': async () => {
    const child = fork(__filename, ['child']);
    const server = net.createServer((socket) => socket.end('parent')).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address();
    child.send('server', server);
    await once(child, 'message');
    server.close();
    const client = net.connect(port, '127.0.0.1');
    const [data] = await once(client, 'data');
    child.kill();
    return [String(data), (await once(child, 'exit'))[1]];
  },
  'a server that is closed before a child listens': async () => {
    const child = fork(__filename, ['child']);
    const server = net.createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address();
    await new Promise((sent) => child.send('server', server, sent));
    server.close();
    const clients = [1, 2].map(() => net.connect(port, '127.0.0.1'));
    const answers = await Promise.all(clients.map((client) => once(client, 'data')));
    child.kill();
    return answers.map(String);
  },
};

function child() {
  process.on('message', (message, handle) => {
    if (message === 'datagrams')
      handle.on('message', (data, { port }) => handle.send(`child got ${data}`, port, '127.0.0.1'));
  });
  process.on('message', (message, handle) => {
    handle?.on('connection', (socket) => socket.end('child'));
    process.send([message.date instanceof Date, message.list, process.connected, typeof handle]);
  });
}

async function parent() {
  const seen = {};
  for (const [name, situation] of Object.entries(situations)) seen[name] = await situation();
  console.log(JSON.stringify(seen));
}

if (process.argv[2] === 'child') child();
else parent();
