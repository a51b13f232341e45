// @module-tag slow
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runServers } from '../../worlds/node/servers/run-servers.ts';

const REPLICAS = fileURLToPath(new URL('./replicas.mjs', import.meta.url));
const CHECKER = new URL('../../../dist/checkers/any-run/node-assertions.js', import.meta.url);

test.each([
  ['none', []],
  ['diverges', ['disagreement']],
  ['forgets', ['decrease']],
])('restarted replicas with the flaw %s show %j, although no client notices', async (flaw, kinds) => {
  const { found, outcome } = await runServers(REPLICAS, 'kill:interval=1s', { systemParameters: { flaw } });
  expect(found).toEqual(kinds);
  expect(outcome.verdicts.find(({ checker }) => checker === 'assertions')!.compared!.count).toBeGreaterThan(
    9,
  );
});

test('a million keys fit into 200 MB, even if they are cut from long lines', () => {
  const script = `
    import { NodeAssertions } from '${CHECKER}';
    const checker = new NodeAssertions();
    for (let i = 0; i < 1e6; i++) {
      const line = String(i).padEnd(300, 'x');
      checker.observe({ form: 'agree', name: 'a' }, { node: 'n1', time: i * 1e5, key: line.slice(0, 32), value: line.slice(1, 33) });
    }
    gc();
    console.log(process.memoryUsage().heapUsed * checker.verdicts().length);`;
  const bytes = Number(execFileSync(process.execPath, ['--expose-gc', '--input-type=module', '-e', script]));
  expect(bytes).toBeGreaterThan(50e6);
  expect(bytes).toBeLessThan(200e6);
});
