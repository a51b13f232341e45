import { join } from 'node:path';
import { printable } from '../../../histories/text/printable.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import type { Pointer } from '../../report/judged-run.ts';
import { wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { Finding } from '../../run/campaign/findings/findings.ts';
import type { NativeTally } from '../../run/campaign/native/native-tally.ts';
import { REQUESTS_LOG } from '../../run/campaign/native/protocol.ts';
import type { Store } from '../../store/store.ts';

/** Formats a paragraph on the native runs of a campaign, if it has tried any. */
export function nativeReport({ counts, unavailable }: NativeTally, { paint, width }: Style): string[] {
  const { runs, requests, checks, repeats, cpuTime } = counts;
  const rate = grouped(Math.round((1_000 * requests) / Math.max(1, cpuTime)));
  const work = `${counted(runs, 'native run')}: ${counted(requests, 'request')} and ${counted(checks, 'check')}, ${rate} requests per CPU second`;
  const lines = [
    ...(runs === 0 ? [] : [wrap(work, width)]),
    ...(repeats === 0 ? [] : [paint.dim(`  ${grouped(repeats)} of them repeated a finding`)]),
    ...[...new Set(unavailable.values())].map((reason) =>
      paint.yellow(wrap(printable(`native runs were replaced by runs in virtual time: ${reason}`), width)),
    ),
  ];
  return lines.length === 0 ? [] : [lines.join('\n')];
}

/** Points to the requests of each native failure that belongs to a finding. */
export function nativePointers({ id, also }: Finding, { failures }: NativeTally, store: Store): Pointer[] {
  return failures
    .filter(({ run, causes = [] }) => run && causes.some((cause) => [id, ...also].includes(cause.id)))
    .sort((a, b) => a.native!.failure!.commands.length - b.native!.failure!.commands.length)
    .flatMap(({ run, native }): Pointer[] => {
      const { failure, notReproduced } = native!;
      const file = join(store.folderOf(run!), 'logs', REQUESTS_LOG);
      const remark = `not reproduced in virtual time, because ${notReproduced}`;
      return [
        ['requests', `${file} (${counted(failure!.commands.length, 'request')})`],
        ...(notReproduced === undefined ? [] : [['native', printable(remark)] as const]),
      ];
    });
}
