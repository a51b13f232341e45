// A cluster of workers that share a port: events in their order, deaths, and who answers.
const cluster = require('node:cluster');
const http = require('node:http');
const net = require('node:net');
const { once } = require('node:events');
const { tmpdir } = require('node:os');
const { join } = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { show, errorOf } = require('./situations.cjs');

/** Events of the cluster and of its workers, while `act` runs. */
async function watch(log, act) {
  const seen = [];
  const on = Object.fromEntries(
    ['fork', 'online', 'listening', 'disconnect', 'exit'].map((event) => [
      event,
      (_worker, ...rest) => {
        const [first, second] = rest;
        seen.push(event === 'listening' ? [event, first.addressType, first.address] : [event, first, second]);
      },
    ]),
  );
  for (const [event, listener] of Object.entries(on)) cluster.on(event, listener);
  log.push(await act());
  await sleep(30);
  for (const [event, listener] of Object.entries(on)) cluster.off(event, listener);
  log.push(seen);
}

function fork(role, env = {}) {
  cluster.setupPrimary({ exec: __filename, silent: true });
  return cluster.fork({ ...env, ROLE: role });
}

const get = (port) => ask({ port, host: '127.0.0.1' });

const ask = (place) =>
  new Promise((resolve) => {
    http
      .get({ ...place, agent: false }, async (response) => resolve(String((await response.toArray())[0])))
      .on('error', (error) => resolve(errorOf(error)));
  });

const ROLES = {
  server: () =>
    http
      .createServer((_, response) => response.end(`${cluster.worker.id}`))
      .listen(Number(process.env.PORT), '127.0.0.1'),
  'server at a path': () =>
    http.createServer((_, response) => response.end(`${cluster.worker.id}`)).listen(process.env.FILE),
  talker: () =>
    process.on('message', (message) =>
      process.send([message, cluster.isWorker, cluster.worker.id > 0, cluster.worker.isConnected()]),
    ),
  thrower: () =>
    setTimeout(() => {
      throw new Error('bad');
    }, 20),
  leaver: () => cluster.worker.kill(),
  'bad port': () =>
    net
      .createServer()
      .on('error', (error) => process.send(errorOf(error), () => process.exit(3)))
      .listen(Number(process.env.PORT), '127.0.0.1'),
};

const situations = {
  'two that share a port': (log) =>
    watch(log, async () => {
      const first = fork('server', { PORT: 0 });
      const [{ port }] = await once(first, 'listening');
      const second = fork('server', { PORT: 0 });
      await once(second, 'listening');
      const answers = [];
      for (let i = 0; i < 6; i++) answers.push(Number(await get(port)) - first.id);
      answers.sort();
      first.process.kill('SIGKILL');
      await once(first, 'exit');
      answers.push(Number(await get(port)) - first.id, first.isDead(), first.exitedAfterDisconnect);
      second.disconnect();
      answers.push(await once(second, 'exit'), second.exitedAfterDisconnect, await get(port));
      return answers;
    }),
  'two that share a Unix socket': async () => {
    const socketPath = join(tmpdir(), `cluster-${process.pid}.sock`);
    const workers = [];
    for (let i = 0; i < 2; i++) {
      workers.push(fork('server at a path', { FILE: socketPath }));
      await once(workers[i], 'listening');
    }
    const answers = [];
    for (let i = 0; i < 4; i++) answers.push(Number(await ask({ socketPath })) - workers[0].id);
    for (const worker of workers) worker.kill();
    await Promise.all(workers.map((worker) => once(worker, 'exit')));
    return answers.sort();
  },
  'messages to a worker and back': (log) =>
    watch(log, async () => {
      const worker = fork('talker');
      await once(worker, 'online');
      worker.send({ some: 'thing' });
      const [answer] = await once(worker, 'message');
      worker.kill();
      return [answer, await once(worker, 'exit')];
    }),
  'a worker that throws': (log) => watch(log, () => once(fork('thrower'), 'exit')),
  'a worker that leaves': (log) => watch(log, () => once(fork('leaver'), 'exit')),
  'a port that another program has': (log) =>
    watch(log, async () => {
      const server = net.createServer().listen(0, '127.0.0.1');
      await once(server, 'listening');
      const worker = fork('bad port', { PORT: server.address().port });
      const [message] = await once(worker, 'message');
      const end = await once(worker, 'exit');
      server.close();
      return [message, end];
    }),
  'the end of them all': async (log) => {
    await watch(log, async () => {
      const workers = [fork('talker'), fork('talker')];
      await Promise.all(workers.map((worker) => once(worker, 'online')));
      await Promise.all([
        new Promise((resolve) => cluster.disconnect(resolve)),
        ...workers.map((worker) => once(worker, 'exit')),
      ]);
      return [Object.keys(cluster.workers), cluster.isPrimary, cluster.schedulingPolicy === cluster.SCHED_RR];
    });
    // Who goes first is chance.
    log.at(-1).sort();
  },
};

if (cluster.isPrimary) show(situations);
else ROLES[process.env.ROLE]();
