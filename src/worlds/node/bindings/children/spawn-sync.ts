import { constants } from 'node:os';
import type { SocketPairEnd } from '../../machine/socket-pair.ts';
import type { Binding, Untyped } from '../../realm/internals.ts';
import { errnoOf } from '../errno.ts';
import { bytesOf } from '../fs/contents.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { type ChildEnd, startChild } from './start-child.ts';
import type { Stdio } from './stdio.ts';

/** The output collected from one descriptor of a child. */
interface Output {
  readonly pieces: Uint8Array[];
  size: number;
  isOver: boolean;
}

/**
 * `internalBinding('spawn_sync')`: blocks the calling process until the child exits, while other processes keep
 * running.
 */
export function spawnSync(owner: Owner, real: Binding): Binding {
  const { kernel, realm } = owner;
  return withOverrides(real, {
    spawn(options: Untyped) {
      const outputs = new Map<number, Output>();
      let exitStatus: ChildEnd | null = null;
      let error: number | undefined;
      const stop = (errno: number) => {
        if (exitStatus !== null || error !== undefined || typeof child === 'number') return;
        error = errno;
        kernel.signal(child.pid, options.killSignal || constants.signals.SIGTERM);
      };
      const child = startChild(owner, options, {
        connect(pipe, stdio, fd) {
          if (fd === 0) writeInput(pipe, stdio);
          else
            outputs.set(
              fd,
              collect(pipe, options.maxBuffer, () => stop(errnoOf('ENOBUFS'))),
            );
        },
        ended: (status) => {
          exitStatus = status;
        },
      });
      if (typeof child === 'number')
        return { pid: 0, output: null, status: null, signal: null, error: child };
      if (options.timeout > 0)
        kernel.at(kernel.now + options.timeout * 1e6, () => stop(errnoOf('ETIMEDOUT')));
      owner.block(
        'spawnSync',
        () =>
          exitStatus !== null && [...outputs.values()].every(({ isOver }) => isOver || error !== undefined),
      );
      const { code, signal } = exitStatus as unknown as ChildEnd;
      const { Buffer: RealmBuffer } = realm.requireBuiltin!('buffer');
      const output = options.stdio.map((_: Stdio, fd: number) => {
        const collected = outputs.get(fd);
        return collected === undefined ? null : RealmBuffer.from(Buffer.concat(collected.pieces));
      });
      return {
        ...(error !== undefined && { error }),
        status: signal === '' ? code : null,
        signal: signal === '' ? null : signal,
        output: realm.global.Array.from(output),
        pid: child.pid,
      };
    },
  });
}

function writeInput(pipe: SocketPairEnd, { input }: Stdio): void {
  if (input !== undefined) pipe.writeAll(bytesOf(input));
  pipe.close();
}

/** Reads a pipe until EOF. If it yields more than `maxBytes`, stops and calls `onOverflow`. */
function collect(pipe: SocketPairEnd, maxBytes: number | undefined, onOverflow: () => void): Output {
  const output: Output = { pieces: [], size: 0, isOver: false };
  pipe.onReady = () => {
    while (pipe.isReadable && !output.isOver) {
      const chunk = pipe.read(65_536);
      if (typeof chunk === 'string') output.isOver = true;
      else {
        output.pieces.push(chunk);
        output.size += chunk.length;
        if (!maxBytes || output.size <= maxBytes) continue;
        output.isOver = true;
        onOverflow();
      }
    }
  };
  return output;
}
