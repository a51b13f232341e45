// A program as 7107256 had it. That release still called itself 0.2.0.
import { registry, resolveSpec, runSpec } from 'momus';
import { DEFAULT_BUDGET, linearizable } from 'momus/checkers';
import type { TestTools } from 'momus/test';

/** The tools of a function test that run real programs. Only the type check looks at it. */
export async function ownTest({ host, compose }: TestTools): Promise<string> {
  await compose('compose.yaml', { services: ['db'], env: { TAG: 'next' } });
  await host('api').start('python3', 'api.py', { env: { PORT: '80' } });
  return (await host('ann').run('curl', 'http://api/')).stdout;
}

/** Runs a built-in system under faults, and checks its history once more. */
export async function ownSpec() {
  const nemeses = [{ name: 'partition', parameters: { interval: '300ms', duration: '500ms' } }];
  const spec = { system: 'raft', seed: 1, nemeses, timeLimit: 2e9, settle: 0.2e9, recovery: 0 };
  const { outcome, history } = await runSpec(resolveSpec(spec, registry));
  const again = linearizable().check(history, { budget: DEFAULT_BUDGET });
  return { valid: [outcome.valid, again.valid], fingerprint: outcome.fingerprint, events: history.length };
}
