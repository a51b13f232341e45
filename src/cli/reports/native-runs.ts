import { join } from 'node:path';
import { printable } from '../../../histories/text/printable.ts';
import { counted } from '../../core/text/counts.ts';
import type { Finding } from '../../findings/finding.ts';
import type { Pointer } from '../../report/judged-run.ts';
import type { NativeTally } from '../../search/native/native-tally.ts';
import { REQUESTS_LOG } from '../../search/native/protocol.ts';
import type { Store } from '../../store/store.ts';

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
