import { counted } from '../../../core/text/counts.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { clean } from '../../../worlds/local/dead-runs.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** `momus doctor --clean`: removes the processes, networks and directories of killed runs. Returns 1 if any remain, else 0. */
export async function cleanUp(
  { json }: { readonly json?: boolean },
  { out, paint }: Terminal,
): Promise<number> {
  const { cleaned, failures } = await clean({ nameless: true });
  if (json) out(jsonOutput({ cleaned, failures }));
  else {
    if (cleaned.length > 0) out(`${counted(cleaned.length, 'dead run')} cleaned up`);
    for (const failure of failures) out(`${paint.red('✗')} ${failure}`);
    if (cleaned.length + failures.length === 0) out('nothing to clean up');
  }
  return failures.length === 0 ? EXIT.valid : EXIT.invalid;
}
