import { resolve } from 'node:path';
import { testFlags } from '../../../src/cli/commands/maelstrom.ts';
import { readTest } from '../../../src/cli/commands/test/test-input.ts';
import { anomalyKinds } from '../../../src/core/spec/outcome.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { ROOT } from '../../source-files.ts';

/** A line as people type it after `momus maelstrom test`, without `--bin`: what was found that breaks a promise, and how much was done. */
export async function runNodes(
  program: string,
  line: string,
  settle = 1,
): Promise<{ found: string[]; ok: number; fingerprint: string }> {
  const [options, args = ''] = line.split(' -- ');
  const words = options!.split(' ');
  const given = Object.fromEntries(
    words.flatMap((word, i) => (word.startsWith('-') ? [[camel(word), words[i + 1]!]] : [])),
  );
  const flags = testFlags(args === '' ? [] : args.split(' '), {
    ...{
      workload: 'lin-kv',
      concurrency: '1n',
      rate: '50',
      timeLimit: '3',
      latency: '0',
      latencyDist: 'constant',
    },
    ...{ topology: 'grid', consistencyModels: 'strict-serializable', seed: '1', store: '' },
    world: 'stdio',
    ...given,
    ...(given.nemesis === undefined ? {} : { nemesis: [given.nemesis] }),
    bin: resolve(ROOT, 'test/worlds/stdio/nodes', program),
  });
  const { spec } = await readTest('maelstrom', flags);
  const { outcome } = await runSpec(resolveSpec({ ...spec, settle: settle * 1e9 }, registry));
  // Weak models allow anomalies, which valid verdicts name as well.
  const verdicts = outcome.verdicts.filter(({ valid }) => valid !== true);
  return { found: anomalyKinds({ verdicts }), ok: outcome.counts.ok!, fingerprint: outcome.fingerprint };
}

function camel(word: string): string {
  return word === '-w' ? 'workload' : word.slice(2).replace(/-(\w)/g, (_, letter) => letter.toUpperCase());
}
