import { appendFileSync } from 'node:fs';
import type { NodeId } from '../../core/faults/fault.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { every } from '../servers/every.ts';
import type { ServerCluster } from '../servers/server-cluster.ts';
import type { NodeProcesses } from './process/node-processes.ts';
import { usageOf } from './process/process-table.ts';

/** Writes what is known of each node to a file, a line of JSON each second and node: CPU seconds so far, bytes in RAM, whether it leads. */
export function sampleNodes(
  cluster: ServerCluster<NodeProcesses>,
  leaders: () => readonly NodeId[],
  now: () => Nanos,
  file: string,
): () => void {
  return every(1_000, () => {
    const leading = leaders();
    const lines = cluster.all().map(({ site, processes }) => {
      const used = processes.pids().map(usageOf);
      const cpu = used.reduce((sum, one) => sum + (one?.cpu ?? 0), 0);
      const memory = used.reduce((sum, one) => sum + (one?.memory ?? 0), 0);
      const leads = leading.includes(site.id);
      return `${JSON.stringify({ time: now(), node: site.id, cpu, memory, leads })}\n`;
    });
    // A full disk costs the samples and not the run.
    try {
      appendFileSync(file, lines.join(''));
    } catch {}
  });
}
