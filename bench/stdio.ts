import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { resolveSpec } from '../src/core/spec/resolve.ts';
import { randomOf } from '../src/core/world/random.ts';
import { runSpec } from '../src/run/perform/run-spec.ts';
import { registry } from '../src/run/registry.ts';
import { MessageNetwork } from '../src/worlds/stdio/message-network.ts';
import { MessageRouter } from '../src/worlds/stdio/message-router.ts';
import { NodeProcess } from '../src/worlds/stdio/node-process.ts';
import { Watchdog } from '../src/worlds/stdio/watchdog.ts';
import { cpuSeconds, type Measure } from './measuring.ts';

const SECONDS = 5;

const NODES = ['n0', 'n1'];

const MESSAGE = '{"src":"n0","dest":"n1","body":{"type":"gossip","msg_id":1042,"messages":[17,18,19]}}';

/** How many messages a node that is paused is sent. */
const WAITING = 1_000_000;
/** Messages of one event, which are written together. */
const TOGETHER = 1_000;

const PYTHON_NODES = 5;

/** Nodes that talk over stdin and stdout, in real time. */
export async function benchStdio(): Promise<Measure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'momus-bench-'));
  const watchdog = new Watchdog();
  try {
    return [
      ...(await throughput(folder, watchdog)),
      await memoryOfPaused(folder, watchdog),
      await firstOperation(),
    ];
  } finally {
    await watchdog.close();
    rmSync(folder, { recursive: true });
  }
}

/** Measures the memory that Momus holds for a node that takes nothing. */
async function memoryOfPaused(folder: string, watchdog: Watchdog): Promise<Measure> {
  const node = new NodeProcess({ logs: join(folder, 'paused'), watchdog, onLine() {}, onExit() {} });
  node.start([{ name: 'paused', command: ['cat'] }]);
  node.pause();
  const before = process.memoryUsage.rss();
  for (let sent = 0; sent < WAITING; sent++) {
    node.write(MESSAGE);
    if (sent % TOGETHER === 0) await sleep(0);
  }
  await sleep(0);
  const held = process.memoryUsage.rss() - before;
  const size = (WAITING * (MESSAGE.length + 1)) / 1e6;
  await node.kill();
  return {
    what: `memory while 10^6 messages (${size.toFixed(0)} MB) wait for a paused node`,
    measured: `${(held / 1e6).toFixed(0)} MB`,
  };
}

/** From the beginning of a run until the first answer to a client. */
async function firstOperation(): Promise<Measure> {
  const spec = resolveSpec(
    {
      system: 'maelstrom',
      systemParameters: { bin: 'test/worlds/stdio/nodes/unique_ids.py' },
      ...{ workload: 'unique-ids', nodes: PYTHON_NODES, nemeses: [], seed: 1 },
    },
    registry,
  );
  const began = performance.now();
  let seconds = Number.NaN;
  await runSpec(spec, {
    onEvent({ type }) {
      if (type !== 'ok') return undefined;
      seconds = (performance.now() - began) / 1e3;
      return 'stop';
    },
  });
  return {
    what: `${PYTHON_NODES} nodes in Python, from nothing to the first answer`,
    measured: `${seconds.toFixed(2)} s`,
  };
}

/** How many messages go from one process to another, as fast as one can write and the other read. */
async function throughput(folder: string, watchdog: Watchdog): Promise<Measure[]> {
  const random = randomOf(1);
  const network = new MessageNetwork({
    nodes: NODES,
    delay: { mean: 0, distribution: 'constant' },
    random,
    now: () => 0,
    after: () => () => {},
  });
  const processes = new Map(
    NODES.map((node) => {
      const logs = join(folder, node);
      return [
        node,
        new NodeProcess({ logs, watchdog, onLine: (line) => post.take(node, line), onExit() {} }),
      ];
    }),
  );
  const post: MessageRouter = new MessageRouter({
    ...{ nodes: NODES, services: () => ({}), random, network, now: () => 0, fail() {} },
    receivers: {
      write: (node, line) => processes.get(node)!.write(line),
      alive: () => true,
      backlog: () => ({ running: 0, all: 0 }),
      lastLines: () => [],
    },
  });
  processes.get('n1')!.start([{ name: 'reader', command: ['sh', '-c', 'cat > /dev/null'] }]);
  processes.get('n0')!.start([{ name: 'writer', command: ['yes', MESSAGE] }]);
  const seconds = await cpuSeconds(() => sleep(SECONDS * 1_000));
  const { sent } = network;
  for (const node of processes.values()) await node.kill();
  const a = (time: number) => Math.round(sent / time / 1_000).toLocaleString('en');
  return [
    { what: 'messages between processes, for each second of CPU', measured: `${a(seconds)},000` },
    { what: 'the same, for each second that passed', measured: `${a(SECONDS)},000` },
  ];
}
