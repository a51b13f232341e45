// A program written for 0.6.0.
import { registry, resolveSpec, runSpec } from 'momus';
import type { ProcessDeployment } from 'momus/servers';
import type { TestFunction, TestOptions } from 'momus/test';

/** Only the type check uses it. */
export const OPTIONS: TestOptions = { interleave: true, recoveryTime: '1 min' };

/** Only the type check uses it. */
export const BODY: TestFunction = async ({ always }) => {
  always(
    'the clock runs',
    () => Date.now() > 0,
    () => ({ now: Date.now() }),
  );
};

/** Only the type check uses it. */
export const OPERATIONS: Pick<ProcessDeployment, 'members' | 'maintenance'> = {
  members: {
    leave: async (node, { via, signal }) =>
      (await fetch(`http://${via.address}/leave/${node.id}`, { signal })).ok || 'rejected',
    join: async () => true,
  },
  maintenance: { 'step-down': { about: 'elects another leader', needsPeers: true, run: async () => {} } },
};

/** Runs a built-in system under one nemesis with the semantics of 0.6.0. */
export async function ownSpec(system: string, nemesis: string) {
  const nemeses = [{ name: nemesis, parameters: { interval: '300ms', duration: '500ms' } }];
  const spec = { system, seed: 1, semantics: 8, nemeses, timeLimit: 2e9, settle: 6e9, recovery: 0 };
  const { outcome } = await runSpec(resolveSpec(spec, registry));
  return { valid: outcome.valid, fingerprint: outcome.fingerprint };
}
