import { randomOf } from '../../../../../core/world/random.ts';
import type { HostFolder } from '../../../../node/files/host-folder.ts';
import { Host } from '../../../../node/machine/host.ts';
import { Simulation } from '../../../../sim/simulation.ts';
import { Lan } from '../../../../sim/sockets/lan.ts';

/** The fixed start date of the separate simulation, which keeps its result deterministic. */
const DATE = Date.UTC(2026, 0, 1);

const NAME = 'alone';

/**
 * Runs programs to completion on a single machine in a separate simulation, synchronously and deterministically.
 * Returns the machine. Throws if a program fails.
 */
export function runAlone(folders: readonly HostFolder[], begin: (host: Host) => void): Host {
  const random = randomOf(1);
  const sim = new Simulation({ random });
  let output = '';
  let failure: string | undefined;
  const host = new Host(sim, {
    name: NAME,
    network: new Lan(sim).join(NAME, sim.join(NAME)),
    random: random.fork(NAME),
    date: DATE,
    folders,
    listener: {
      onStart() {},
      onLoaded() {},
      onListening() {},
      onKilled() {},
      onOutput(_, __, ___, text) {
        output += text;
      },
      onEnd(_, { program }, { code }) {
        if (code !== 0) failure = `${program.file} ended with exit code ${code}:\n${output}`;
      },
    },
  });
  begin(host);
  while (host.running.size > 0 && sim.step());
  if (failure !== undefined) throw new Error(failure);
  return host;
}
