// @module-tag slow
// @module-tag traced
// @module-tag needs-userns
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { endless } from '../../../src/core/spec/campaign/seed-plan.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { NATIVE } from '../../../src/search/campaign/general/scenarios.ts';
import { ROOT } from '../../source-files.ts';
import { PYTHON, SANDBOX, TRACING } from '../../suite/requirements.ts';
import { project } from '../../worlds/node/project.ts';

/** Counters with a log. `HOOK` runs before each request, and `line` is what the server logs for it. */
const SERVER = `import os, socket, sys
address, log = sys.argv[1:]
counters = {}
def apply(command, key):
    if command == "add": counters[key] = counters.get(key, 0) + 1
    if command == "remove": counters.pop(key, None)
    return repr(counters if command == "dump" else counters.get(key, 0)).replace("'", '"')
file = open(log, "a+")
file.seek(0)
for line in file: apply(*line.split())
listener = socket.create_server((address, 8080))
while True:
    peer = listener.accept()[0]
    line = peer.recv(99).decode()
    if line:
        command, key = line.split()
        HOOK
        file.write(line)
        file.flush()
        peer.sendall(apply(command, key).encode())
    peer.close()
`;

const SYSTEM = `import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
const SERVER = fileURLToPath(new URL('server.py', import.meta.url));
const call = async ({ address }, line) => JSON.parse(await text(connect(8080, address).end(line + '\\n')));
export const system = {
  name: 'counters', about: 'counters with a log', worlds: ['virtual'], serves: { compare: ['request'] },
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 20e9,
    processes: ({ address, data }) => [
      { name: 'counters', command: ['/usr/bin/python3', '-ISB', SERVER, address, data + '/log'] },
    ],
    ready: (node) => call(node, 'dump all').then(() => true),
    newClient: ({ nodes: [node] }) => ({
      async open() {},
      invoke: async ({ value }) => ({ type: 'ok', value: await call(node, value.command + ' ' + value.key) }),
      async close() {},
    }),
    api: {
      checks: ['restart'],
      commands: ['add', 'remove', 'get'],
      *requests({ random }) {
        for (;;) yield { command: random.pick(['add', 'remove', 'get']), key: random.pick(['a', 'b']) };
      },
      dump: (node) => call(node, 'dump all'),
      format: ({ command, key }) => command + ' ' + key,
    },
  }),
};`;

/** Runs the command in a project. */
function start(cwd: string, ...args: string[]) {
  const child = spawn(process.execPath, [join(ROOT, 'dist/src/cli/main.js'), ...args], { cwd });
  const output = { text: '' };
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data) => {
      output.text += data;
    });
  return { child, ended: once(child, 'close').then(([code]) => ({ code, text: output.text })) };
}

function projectWith(hook: string): string {
  const server = SERVER.replace('HOOK', hook.replaceAll('\n', '\n        '));
  return project({ 'package.json': '{}', 'server.py': server, 'counters.mjs': SYSTEM });
}

/** Runs a campaign that consists of one batch of native runs. */
async function campaign(cwd: string) {
  const system = join(cwd, 'counters.mjs');
  const [planned] = generalCampaign(await registryWith({ system }), {
    system,
    parameters: {},
    seeds: endless(1),
  }).tests;
  const seed = Array.from({ length: 99 }, (_, i) => i + 1).find(
    (one) => planned!.scenarioOf!(one) === NATIVE,
  );
  const flags = ['--threads', '1', '--no-report', '--seed', String(seed), '--seeds', '1'];
  return start(cwd, 'campaign', './counters.mjs', ...flags);
}

function requestsIn(cwd: string, report: string): string[] {
  const file = /requests +(\S+)/.exec(report)![1]!;
  return readFileSync(join(cwd, file), 'utf8')
    .split('\n')
    .filter((line) => /^\w/.test(line));
}

/** The processes whose command line names the project. */
function processesOf(cwd: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(join(cwd, 'server.py'));
    } catch {
      return false;
    }
  });
}

describe.runIf(SANDBOX.isMet() && TRACING.isMet() && PYTHON.isMet())('native runs', () => {
  test('shrink a failure, and store a run in virtual time that replays it', async () => {
    const cwd = projectWith('if command == "remove": line = ""');
    const { code, text } = await (await campaign(cwd)).ended;
    expect([code, text]).toEqual([1, expect.stringContaining('changed-by-restart in counters.mjs')]);
    expect(requestsIn(cwd, text).join()).toMatch(/^add (\w),remove \1$/);
    const run = /^ +replay +.* replay (\S+)/m.exec(text)![1]!;
    const replayed = await start(cwd, 'replay', run, '--json', '--runs', '0').ended;
    expect(JSON.parse(replayed.text)).toMatchObject({ valid: false, same: true });
  });

  test("confine a server to its own files and network, and end it at the sandbox's memory limit", async () => {
    let connections = 0;
    const listener = createServer(() => void connections++).listen(0, '127.0.0.1');
    await once(listener, 'listening');
    const { port } = listener.address() as { port: number };
    const cwd = projectWith(
      [
        'assert os.getuid() != 0 and "CapEff:\\t0000000000000000" in open("/proc/self/status").read()',
        `assert socket.socket().connect_ex(("127.0.0.1", ${port})) != 0`,
        'try: open(os.path.dirname(sys.argv[0]) + "/outside", "w")',
        'except OSError: pass',
        'if command == "remove" and not os.path.exists("/dev/shm/grown"):',
        '    open("/dev/shm/grown", "w")',
        '    import mmap, time; memory = mmap.mmap(-1, 2200 << 20, mmap.MAP_PRIVATE | mmap.MAP_POPULATE); time.sleep(60)',
      ].join('\n'),
    );
    const { code, text } = await (await campaign(cwd)).ended.finally(() => listener.close());
    expect([code, text]).toEqual([2, expect.stringMatching(/at the limit of [\d.]+ GB of\s+memory/)]);
    expect([connections, existsSync(join(cwd, 'outside')), existsSync('/dev/shm/grown')]).toEqual([
      0,
      false,
      false,
    ]);
  });

  test('leave no server after SIGKILL', async () => {
    const cwd = projectWith('pass');
    const { child, ended } = await campaign(cwd);
    await vi.waitUntil(() => processesOf(cwd).length > 0, { timeout: 60_000, interval: 20 });
    child.kill('SIGKILL');
    await ended;
    await expect.poll(() => processesOf(cwd), { timeout: 10_000 }).toEqual([]);
  });
});
