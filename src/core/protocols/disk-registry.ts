import type { Contents, TableChanges } from './contents.ts';
import type { DiskContext, DiskDecoder, DiskProtocol } from './disk.ts';
import { plainFiles } from './files/plain-files.ts';
import { sqlite } from './sqlite/sqlite.ts';

/** The formats on a host's disk that Momus decodes. Plain files come last, since they take every event. */
const DISK_PROTOCOLS: readonly DiskProtocol[] = [sqlite, plainFiles];

/** Decodes the file events of one host with all protocols. */
export function diskDecoder(host: Omit<DiskContext, 'isTaken'>): Omit<DiskDecoder, 'covers'> {
  const decoders: DiskDecoder[] = DISK_PROTOCOLS.map((protocol, i) =>
    protocol({
      get workingDirectory() {
        return host.workingDirectory;
      },
      journals: host.journals,
      onCall: (call, control) => host.onCall(call, control),
      onResult: (call, result) => host.onResult(call, result),
      isTaken: (path) => decoders.slice(0, i).some((earlier) => earlier.covers(path)),
    }),
  );
  return {
    onEvent: (event) => decoders.some((decoder) => decoder.onEvent(event)),
    contents: combined(decoders.map(({ contents }) => contents)),
  };
}

function combined(parts: readonly Contents[]): Contents {
  return {
    async begin() {
      await Promise.all(parts.map((part) => part.begin()));
    },
    async changes(): Promise<Record<string, TableChanges>> {
      return Object.assign({}, ...(await Promise.all(parts.map((part) => part.changes()))));
    },
    get unread() {
      return parts.flatMap(({ unread }) => unread);
    },
    get transient() {
      return parts.flatMap(({ transient = [] }) => transient);
    },
  };
}
