import { UsageError } from '../../core/errors/usage-error.ts';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { Store } from '../../store/store.ts';
import type { ServeFlags } from '../flags/flags.ts';
import { readCount } from '../flags/read-count.ts';
import { serveStore } from '../serve/serve-store.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** `momus serve`: serves the store to a browser until interrupted, and then exits successfully. */
export async function serve(flags: ServeFlags, terminal: Terminal): Promise<number> {
  const store = new Store(flags.store);
  if (!statUserPath(store.folder)?.isDirectory())
    throw new UsageError(`${store.folder} is not a store; momus test creates one, and --store names another`);
  const port = flags.port === undefined ? undefined : readCount(flags.port, '--port', 65_535);
  const { url, close } = await serveStore(store, terminal.momus, port);
  terminal.out(`${store.folder} is served at ${url} (press Ctrl-C to stop)`);
  await new Promise<void>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve());
  });
  await close();
  return EXIT.valid;
}
