// A program written for 0.7.0.
import { registry, resolveSpec, runSpec } from 'momus';
import { type ProcessDeployment, programClient } from 'momus/servers';

/** Only the type check uses it. */
export const DECLARATIONS: Pick<ProcessDeployment, 'assertions' | 'members' | 'newClient'> = {
  assertions: [
    { agree: 'leader of term', pattern: /leads term (?<key>\d+)/, optional: true },
    { increases: 'term', pattern: /term (?<value>\d+)/, acrossRestarts: true },
    { forbid: 'no repair', pattern: /repairing/ },
  ],
  members: {
    overlapping: true,
    keepsRunning: false,
    removesLeader: false,
    minMembers: 1,
    leave: async () => true,
    join: async () => true,
    afterStart: async () => 'still joining',
  },
  newClient: programClient(({ address }) => ['./driver', address], { shared: true, env: { RETRIES: '1' } }),
};

/** Runs Raft under the nemesis `churn` with the semantics of 0.7.0. */
export async function ownSpec() {
  const nemeses = [{ name: 'churn', parameters: { interval: '500ms' } }];
  const spec = { system: 'raft', seed: 1, semantics: 9, nemeses, timeLimit: 3e9, settle: 6e9, recovery: 0 };
  const { outcome } = await runSpec(resolveSpec(spec, registry));
  return { valid: outcome.valid, fingerprint: outcome.fingerprint };
}
