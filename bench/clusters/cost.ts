import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../as-user.ts';
import { measureTree } from '../speed/tree-cpu.ts';
import type { Measurement } from './measure.ts';
import { prepare } from './prepare.ts';
import type { Subject } from './subjects.ts';

const RUNNER = fileURLToPath(new URL('./run-specs.js', import.meta.url));

/** Measures the CPU time and the memory of a subject's fixed specs. */
export async function measureCost(subject: Subject, checkout: string): Promise<Measurement> {
  const specs = join(ROOT, 'bench/clusters/specs', `${subject.name}.jsonl`);
  const { code, output, total, megabytes } = await measureTree(
    [RUNNER, checkout, specs],
    prepare(checkout, subject),
  );
  if (code !== 0) throw new Error(output);
  const verdicts: string[] = output.match(/^(true|false|unknown)$/gm) ?? [];
  return {
    seconds: total,
    runs: verdicts.length,
    undecided: verdicts.filter((valid) => valid === 'unknown').length,
    mb: Math.round(megabytes),
    others: [],
  };
}
