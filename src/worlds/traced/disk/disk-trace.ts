import type { DiskEvent } from '../../../core/faults/storage/disk-event.ts';
import { counted } from '../../../core/text/counts.ts';
import { contentOf, type FileTraceEvent } from '../../node/files/file-trace.ts';

/** Converts an event of a traced disk to an event of the run's trace. Returns null if the trace omits the event. */
export function traceEventOf(event: DiskEvent): FileTraceEvent | null {
  const { file } = event;
  const call = { what: 'disk', file, isTraced: true } as const;
  switch (event.call) {
    case 'write':
      return { ...call, call: 'write', data: contentOf(event.bytes) };
    case 'rename':
      return { ...call, call: 'rename', data: event.to };
    case 'remove':
    case 'sync':
      return { ...call, call: event.call };
    case 'synced':
      return { what: 'synced', tag: file, isTraced: true, ...(event.failed && { error: 'EIO' }) };
    case 'lost': {
      const bytes = event.ranges.reduce((sum, [from, to]) => sum + to - from, 0);
      return {
        what: 'lost',
        file,
        left: `is missing ${bytes === 0 ? 'a change of its name or size' : counted(bytes, 'byte')}`,
      };
    }
    default:
      return null;
  }
}
