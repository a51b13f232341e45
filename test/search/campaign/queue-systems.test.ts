// @module-tag slow
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { compiled } from '../../cli/compiled.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { NO_REDIS, startRedis } from './redis-server.ts';

const temporary = temporaryFolder();

/** Processes of their own take their time on a busy machine (ms). */
const SLOW = 240_000;

/** Registers on one node, in a module that notes which processes import it. */
const systemThatMarks = (mark: string) => `
import { appendFileSync } from 'node:fs';
appendFileSync(${JSON.stringify(mark)}, \`\${process.pid}\\n\`);
class Node {
  constructor(context) { this.context = context; this.values = {}; }
  onMessage() {}
  onRequest(request, { f, key, value }) {
    if (f === 'write') this.values[key] = value;
    this.context.reply(request, this.values[key] ?? null);
  }
}
const client = (context) => ({
  open: async () => {},
  invoke: async (query) => ({ type: 'ok', value: await context.request(context.nodes[0], query) }),
  close: async () => {},
});
export const system = {
  name: 'mine',
  about: 'registers on the first node',
  worlds: ['sim'],
  assumes: { network: 'reliable', nodes: 'crash-stop', timing: 'synchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  deploy: () => ({ program: (context) => new Node(context), client }),
};
`;

let redis: Awaited<ReturnType<typeof startRedis>> | undefined;

beforeAll(async () => {
  mkdirSync(temporary('redis'), { recursive: true });
  if (NO_REDIS === undefined) redis = await startRedis(temporary('redis'));
}, SLOW);

afterAll(() => redis?.stop());

/** A campaign of a user's own system, whose one worker was started with these flags. */
async function campaignWith(folder: string, url: string, ...flags: readonly string[]) {
  const [mark, system, file] = ['mark', 'mine.mjs', 'c.yaml'].map((name) => join(folder, name));
  writeFileSync(system!, systemThatMarks(mark!));
  writeFileSync(
    file!,
    `systems: [${JSON.stringify(system)}]\nnemeses: [none]\ntimeLimit: 1s\nsettle: 1s\nseeds: 1..5\n`,
  );
  const worker = compiled('worker', '--queue', url, '--threads', '1', ...flags);
  await new Promise<void>((resolve) => {
    worker.stdout.on('data', (text) => String(text).includes('waiting for campaigns') && resolve());
  });
  const ended = await compiled('campaign', file!, '--queue', url, '--store', join(folder, 'store'));
  worker.kill('SIGTERM');
  const imported = readFileSync(mark!, 'utf8').split('\n').includes(String(worker.pid));
  return { ended, worker: await worker, imported };
}

test(
  'a worker refuses a file, and the user of the campaign reads which flag it needs',
  async ({ skip }) => {
    if (redis === undefined) return skip(NO_REDIS);
    const folder = temporary('refused');
    mkdirSync(folder);
    const { ended, worker, imported } = await campaignWith(folder, redis.url);
    expect(imported).toBe(false);
    expect(ended.exitCode).toBe(64);
    expect(ended.stderr).toMatch(
      /^momus: worker \S+:\d+ runs built-in systems only, not \S+mine\.mjs; start it with --systems and the directory/m,
    );
    expect(worker.stderr).toMatch(/this worker runs built-in systems only, not \S+mine\.mjs/);
  },
  SLOW,
);

test(
  'a worker runs the systems of the folder that it was given',
  async ({ skip }) => {
    if (redis === undefined) return skip(NO_REDIS);
    const folder = temporary('accepted');
    mkdirSync(folder);
    const { ended, imported } = await campaignWith(folder, redis.url, '--systems', folder);
    expect(imported).toBe(true);
    expect(ended).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('5 runs: ✓ 5 valid') });
  },
  SLOW,
);
