import type { NodeId } from '../../../core/faults/fault.ts';
import type { Caller } from '../../../core/function-test/run/hosts.ts';
import type { Recording } from '../../../core/function-test/run/recording.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import type { Host } from '../../node/machine/host.ts';
import type { Process } from '../../node/process/process.ts';
import { perform } from '../../sim/faults/inject.ts';
import type { Simulation } from '../../sim/simulation.ts';

export interface CallerOptions {
  readonly sim: Simulation;
  readonly hosts: { add(name: NodeId): Host };
  readonly recording: Recording;
}

/** Creates the `Caller` through which a simulated process on `host` uses the test's tools. */
export function processCaller(
  process: Process,
  host: NodeId,
  { sim, hosts, recording }: CallerOptions,
): Caller {
  return {
    host,
    program: process,
    isAlive: () => process.alive,
    killsOf: (name) => sim.machines.killsOf(name),
    setHostResolver(currentHost, watchHostCrash) {
      process.watchHostCrash = watchHostCrash;
      process.elsewhere = () => {
        const name = currentHost();
        return name === undefined ? undefined : hosts.add(name);
      };
    },
    visit: (name, killed) =>
      hosts.add(name).receive(() => {
        recording.lose(name, name, 'killed');
        process.lose(hosts.add(name));
        sim.machines.afterFault(() => process.enter(killed));
      }),
    entering(done) {
      const pendingCall = { keepsAlive: host === TESTER, abandon() {} };
      process.handles.add(pendingCall);
      return (...results) =>
        sim.machines.afterFault(() => {
          process.handles.delete(pendingCall);
          process.enter(() => done(...results));
        });
    },
    inject(fault, begin, done) {
      const strike = () => begin()(perform(sim, fault));
      if (fault.kind !== 'process/kill' && fault.kind !== 'disk/lose-unsynced') strike();
      else hosts.add(fault.node).injectDuring(() => process.wait(process.kernel.now), strike);
      done(null);
    },
  };
}
