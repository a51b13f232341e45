import { stats } from '../checkers/any-run/stats.ts';
import { atomicCommit } from '../checkers/atomic-commit/atomic-commit.ts';
import { bank } from '../checkers/bank.ts';
import { splitChecker } from '../checkers/deadline.ts';
import { type Draft, operations } from '../src/core/generator/operations.ts';
import { phases } from '../src/core/generator/sequence.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { deadlineFor } from './shared/guarantees.ts';
import type { Workload, WorkloadOptions } from './shared/workload.ts';

const PARAMETERS = {
  accounts: { type: 'integer', default: 2, min: 1, max: 10_000, about: 'accounts on each node' },
  'max-amount': { type: 'integer', default: 40, min: 1, about: 'the largest amount of a transfer' },
  reads: { type: 'probability', default: 0.1, about: 'share of reads among the operations' },
} as const satisfies Parameters;

/**
 * Transfers between accounts on different nodes, which must agree on each transfer. Account `n2:1` belongs to node n2.
 *
 * - `transfer` takes `{ txn, participants, from, to, amount }`, and fails if it was aborted.
 * - `read` takes the names of all accounts, and returns an object with their balances.
 * - `log`, the final read on each node, returns all of the node's votes and decisions.
 */
export const transfer: Workload = {
  name: 'transfer',
  about: 'transfers between accounts on different nodes, which must commit or abort together',
  parameters: PARAMETERS,
  generator(options) {
    const { functions, nodes } = options;
    const { accounts, 'max-amount': maxAmount, reads } = valuesOf(options);
    const readable = functions.includes('read');
    let transfers = 0;
    const draw = (random: RandomStream): Draft => {
      const [a, b] = random.shuffle(nodes);
      const from = `${a}:${random.int(accounts)}`;
      const to = `${b ?? a}:${random.int(accounts)}`;
      const participants = b === undefined ? [a] : [a, b];
      const value = { txn: ++transfers, participants, from, to, amount: random.between(1, maxAmount) };
      return { f: 'transfer', value };
    };
    return operations(({ random }) =>
      readable && random.chance(reads) ? { f: 'read', value: allAccounts(options) } : draw(random),
    );
  },
  finale(options) {
    const logs = readEverywhere(options, [{ f: 'log', value: null }]);
    if (!options.functions.includes('read')) return logs;
    // Read the logs last, so that they include the votes on every transaction.
    return phases(readEverywhere(options, [{ f: 'read', value: allAccounts(options) }]), logs);
  },
  checks: ['atomic-commitment', 'termination', 'non-blocking'],
  checkers(options) {
    const property = deadlineFor(options, 'non-blocking') === undefined ? 'termination' : 'non-blocking';
    const termination = deadlineFor(options, property);
    const commits =
      termination === undefined
        ? [atomicCommit()]
        : splitChecker(atomicCommit({ termination }), property, termination);
    const balances = options.functions.includes('read') ? [bank()] : [];
    return [...commits, ...balances, stats()];
  },
};

function valuesOf({ parameters }: WorkloadOptions): ParameterValues<typeof PARAMETERS> {
  return parameters as ParameterValues<typeof PARAMETERS>;
}

function allAccounts(options: WorkloadOptions): string[] {
  const numbers = Array.from({ length: valuesOf(options).accounts }, (_, i) => i);
  return options.nodes.flatMap((node) => numbers.map((i) => `${node}:${i}`));
}
