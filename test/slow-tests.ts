import { readdirSync } from 'node:fs';
import { join, sep } from 'node:path';

const HERE = import.meta.dirname;

/**
 * Tests that `npm test` leaves out, so that it ends within two minutes on two cores; `npm run test:all` runs all. They start real servers,
 * processes or browsers, run hundreds of simulations, or compare checkers with brute force.
 */
const SLOW = [
  'test/bench/',
  'test/cli/',
  'test/worlds/compose/',
  'test/worlds/conformance/',
  'test/docs/pages',
  'test/examples.test.ts',
  'test/worlds/local/',
  'test/report/browser/chromium/',
  'test/worlds/node/',
  'test/worlds/remote/',
  'test/run/',
  'test/worlds/stdio/',
  'test/systems/',
  'test/worlds/hosts/',
  'test/core/verdicts/',
  'test/worlds/traced/',
  'test/test-api/vitest/',
  'test/checkers/atomic-commit/atomic-commit.test.ts',
  'test/checkers/broadcast/broadcast.test.ts',
  'test/checkers/cases.test.ts',
  'test/checkers/causal/levels.test.ts',
  'test/checkers/clock-condition.test.ts',
  'test/checkers/fewer-clients.test.ts',
  'test/checkers/generals.test.ts',
  'test/checkers/glossary/edges.test.ts',
  'test/checkers/kafka/definitions.test.ts',
  'test/checkers/linearizable/agreement.test.ts',
  'test/checkers/linearizable/models.test.ts',
  'test/checkers/locks/lock.test.ts',
  'test/checkers/online.test.ts',
  'test/checkers/planted-reads.test.ts',
  'test/checkers/plants/',
  'test/checkers/registers/growing.test.ts',
  'test/checkers/replicated/convergence-definitions.test.ts',
  'test/checkers/replicated/register.test.ts',
  'test/checkers/replicated/set.test.ts',
  'test/checkers/replicated/strong-eventual.test.ts',
  'test/checkers/sequential/sequential.test.ts',
  'test/checkers/sets/set-definitions.test.ts',
  'test/checkers/tables/definitions.test.ts',
  'test/checkers/transactions/agreement.test.ts',
  'test/checkers/transactions/long-runs.test.ts',
  'test/checkers/transactions/planted.test.ts',
  'test/checkers/transactions/sessions.test.ts',
  'test/checkers/transactions/total-order.test.ts',
  'test/histories/edn/decoder.test.ts',
  'test/nemeses/schedules.test.ts',
  'test/nemeses/swarm.test.ts',
  'test/releases/newer.test.ts',
  'test/releases/stores.test.ts',
  'test/releases/traced.test.ts',
  'test/worlds/sim/chance.test.ts',
  'test/worlds/sim/sockets/',
  'test/core/spec/odd-files.test.ts',
  'test/store/file-lock.test.ts',
  'test/workloads/kafka.test.ts',
];

/** Of these rooms the tests that take a moment, so that each has some. */
const QUICK = [
  'test/run/compare-runs.test.ts',
  'test/run/campaign/manifests.test.ts',
  'test/run/campaign/positions.test.ts',
  'test/run/campaign/queue-messages.test.ts',
  'test/run/recorder.test.ts',
  'test/run/shrink/minimize.test.ts',
  'test/cli/container/other-systems.test.ts',
  'test/cli/container/projects.test.ts',
  'test/cli/narrow.test.ts',
  'test/cli/show.test.ts',
  'test/worlds/compose/texts.test.ts',
  'test/worlds/local/network/packet.test.ts',
  'test/worlds/local/nodes/frames.test.ts',
  'test/worlds/node/bindings/files.test.ts',
  'test/worlds/node/files/power-loss.test.ts',
  'test/worlds/sim/sockets/tcp.test.ts',
  'test/worlds/remote/addresses.test.ts',
  'test/worlds/stdio/protocol.test.ts',
  'test/systems/raft/election.test.ts',
  'test/systems/shared/total-order.test.ts',
  'test/worlds/hosts/functions-on-hosts.test.ts',
];

/** The files that `npm test` leaves out. */
export function slowTests(): string[] {
  return testFiles().filter(isSlow);
}

/** The files that `npm test` runs. */
export function quickTests(): string[] {
  return testFiles().filter((path) => !isSlow(path));
}

function isSlow(path: string): boolean {
  return SLOW.some((slow) => path.startsWith(slow)) && !QUICK.includes(path);
}

function testFiles(): string[] {
  return readdirSync(HERE, { recursive: true, encoding: 'utf8' })
    .map((path) => join('test', path).split(sep).join('/'))
    .filter((path) => path.endsWith('.test.ts') && !path.startsWith('test/e2e/'));
}

/** Says at the end of a run which tests it left out. */
export class LeftOut {
  private readonly files: readonly string[];

  constructor(files: readonly string[]) {
    this.files = files;
  }

  onTestRunEnd(): void {
    const rooms = [...new Set(this.files.map((file) => file.split('/')[1]!.replace('.test.ts', '')))].sort();
    console.log(
      `Left out: ${this.files.length} slow test files, of ${rooms.join(', ')}. npm run test:all runs them too.\n`,
    );
  }
}
