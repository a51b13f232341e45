import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { sampleProcesses } from '../../../core/world/sample-processes.ts';
import { nodesIn } from '../../../core/world/topology.ts';
import { locateBinary } from '../../../worlds/local/programs/required.ts';
import { findProgram } from '../../../worlds/local/programs/search-path.ts';
import { buildIdWith } from '../build.ts';
import { deployed } from './cluster.ts';

/** Identifies a failover probe of an unchanged system: its spec, Momus's build, the module, and the files that the commands name. */
export function probeKey(test: ResolvedSpec, probe: TestSpec): string {
  const stamps = filesOf(test).map((file) => {
    try {
      const stat = statSync(file);
      return stat.isFile() ? [file, stat.size, stat.mtimeMs] : file;
    } catch {
      // Most words of a command are not paths.
      return file;
    }
  });
  const parts = JSON.stringify([probe, buildIdWith([probe.system, probe.workload]), stamps]);
  return createHash('sha256').update(parts).digest('hex').slice(0, 16);
}

function filesOf(test: ResolvedSpec): string[] {
  if (test.kind !== 'system') return [];
  const [{ deployment }, nodes] = [deployed(test), nodesIn(test.topology)];
  const commands = nodes
    .flatMap((node) => sampleProcesses(deployment, node, nodes))
    .map(({ command }) => command);
  return [
    ...(deployment.requires ?? []).flatMap((required) => locateBinary(required) ?? []),
    ...commands.flatMap(([program = '', ...args]) => [findProgram(program) ?? program, ...args]),
  ];
}
