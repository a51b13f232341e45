import { inspect } from 'node:util';
import type { NodeId } from '../../core/faults/fault.ts';
import type { Evaluated } from '../../worlds/sim/moments/halt.ts';
import type { Simulation } from '../../worlds/sim/simulation.ts';
import { stateOf } from '../../worlds/sim/trace/state-of.ts';

/** The state of each actor, as logs and reports show it, and the sizes of its files. */
export function stateOfNodes({ nodes }: Simulation, only: NodeId | undefined): unknown {
  const entries = nodes
    .filter(({ id }) => only === undefined || id === only)
    .map(({ id, process, paused, disk }) => [
      id,
      {
        runs: process === null ? 'down' : paused ? 'paused' : true,
        state: process && { ...stateOf(process.program, {}), leads: process.program.leads?.() },
        files: Object.fromEntries(disk.list().map((file) => [file, disk.read(file)!.length])),
      },
    ]);
  return Object.fromEntries(entries);
}

/** Evaluates an expression in which `program` is the node's actor and `disk` gives access to its files. */
export function evaluateInNode({ nodes }: Simulation, id: NodeId, expression: string): Evaluated {
  const { process, disk } = nodes.find((node) => node.id === id)!;
  const files = { list: () => disk.list(), read: (file: string) => disk.read(file) };
  try {
    const value = new Function('program', 'disk', `return (${expression}\n)`)(
      process?.program ?? null,
      files,
    );
    return { text: typeof value === 'string' ? value : inspect(value, { depth: 4 }), isError: false };
  } catch (error) {
    return { text: String(error), isError: true };
  }
}
