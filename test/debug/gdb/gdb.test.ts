// @module-tag slow
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { beforeAll, describe, expect, test } from 'vitest';
import { momus, momusWatched } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { batch, CAN_DEBUG, storeRuns } from './kv-project.ts';

const temporary = temporaryFolder();

describe.runIf(CAN_DEBUG)('replay --gdb', { tags: ['needs-x64'] }, () => {
  let store: string;
  beforeAll(async () => {
    // Momus then single-steps threads too.
    store = await storeRuns(temporary('.'), '--switches=instructions');
  });

  /** Replays a run while `client` talks to the server, and checks that the run is unchanged. Returns the client's result. */
  async function served<T>(args: readonly string[], client: (port: number) => Promise<T>): Promise<T> {
    let result: Promise<T> | undefined;
    const { out } = await momusWatched(['replay', ...args, '--gdb=0', store], (line) => {
      const port = /target remote 127\.0\.0\.1:(\d+)/.exec(line)?.[1];
      if (port !== undefined) result = client(Number(port));
    });
    expect(out).toContain('✓ the same run');
    return result!;
  }

  const debug = (args: readonly string[], ...commands: readonly string[]) =>
    served(args, (port) => {
      const all = batch('set sysroot /', `target remote 127.0.0.1:${port}`, ...commands);
      return new Promise<string>((resolve) => {
        execFile('gdb', [...all, temporary('kv')], (_, stdout, stderr) => resolve(stdout + stderr));
      });
    });

  test('breakpoints, watchpoints and steps over system calls leave the run unchanged', async () => {
    const shown = await debug(
      ['kv-1', '--at=0'],
      ...['break main', 'continue', 'break put if store.writes == 2', 'continue', 'print store.writes'],
      ...['delete', 'watch store.first_bad', 'continue', 'delete', 'print requests > 0'],
      ...['finish', 'next', 'next', 'next', 'print store.writes = 0', 'monitor time', 'continue', 'continue'],
    );
    expect(shown).toMatch(/Breakpoint 1, main .*\$1 = 2\n.*Old value = 0\nNew value = 7\n.*\$2 = 1\n/s);
    expect(shown).toMatch(/^32\t +write\(client.*\n25\t +while/m);
    expect(shown).toContain('Cannot access memory');
    expect(shown).toMatch(/^0\.\d+ s$.*^The violation occurs now.*^The process ended/ms);
  });

  test('a crash stops gdb at the faulting line', async () => {
    const shown = await debug(['kv-2'], 'continue', 'continue');
    expect(shown).toMatch(/received signal SIGSEGV.*put \(key=.*kv\.c:15.*terminated with signal SIGSEGV/s);
  });

  test('the run continues if a client sends invalid requests and disappears', async () => {
    const replies = await served(['kv-1', '--at=0.2s'], async (port) => {
      const socket = connect(port, '127.0.0.1').end(
        '$Z0,0,1#00$m,#00$Z2,1000,ffff#00$nonsense#00$vCont;c#00',
      );
      return (await socket.toArray()).join('');
    });
    expect(replies).toMatch(/^(\+\$E01#a6){3}\+\$#00/);
  });

  test('a port that is taken or invalid is reported', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const { err } = await momus('replay', 'kv-1', `--gdb=${port}`, store).finally(() => server.close());
    expect(err).toContain(`--gdb: can't listen on port ${port}`);
    expect((await momus('replay', 'kv-1', '--gdb=0.0.0.0:1', store)).err).toContain('is not a port');
  });
});
