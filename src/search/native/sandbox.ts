import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { onAbort } from '../../core/runtime/on-abort.ts';
import type { BatchRequest, BatchResult, SandboxMessage } from './protocol.ts';

const PROGRAM = new URL('./sandbox-main.js', import.meta.url);

/**
 * Runs a command as `nobody` in new namespaces, which needs no root. The kernel ends all their processes and frees all their files
 * when the first process exits or the thread that has started it ends, even by SIGKILL. `sh` is that process, and reaps orphans.
 */
const IN_NAMESPACES = [
  ...['--pdeathsig', 'KILL', 'unshare', '--user', '--map-user=65534', '--map-group=65534', '--keep-caps'],
  ...['--net', '--ipc', '--mount', '--propagation', 'private', '--pid', '--fork', '--kill-child'],
  ...['--mount-proc', '--', 'sh', '-c', '"$@"; exit $?', 'sh'],
];

/** The characters that are kept from the end of the sandbox's error output. */
const MAX_OUTPUT = 2_000;

/** The end of a batch. A stopped batch has a result only if it had found a failure. */
export type BatchEnd =
  | { readonly how: 'done'; readonly result: BatchResult }
  | { readonly how: 'stopped'; readonly result: BatchResult | undefined }
  | { readonly how: 'unavailable'; readonly reason: string };

/** A confined process that performs batches of native runs, one at a time. It starts with the first batch, and is reused. */
export class Sandbox {
  private readonly signal: AbortSignal;
  private child: ChildProcess | undefined;
  private output = '';

  /** The sandbox ends when `signal` aborts. */
  constructor(signal: AbortSignal) {
    this.signal = signal;
    onAbort(signal, () => this.close());
  }

  perform(request: BatchRequest): Promise<BatchEnd> {
    const child = (this.child ??= this.start());
    let progress: BatchResult | undefined;
    return new Promise((resolve) => {
      const finish = (end: BatchEnd) => {
        stopListening();
        keepAlive(child, false);
        child.off('message', onMessage).off('close', onClose).off('error', onError);
        if (end.how !== 'done') this.close();
        resolve(end);
      };
      const onMessage = (message: SandboxMessage) => {
        if (message.type === 'unavailable') finish({ how: 'unavailable', reason: message.reason });
        else if (message.type === 'result') finish({ how: 'done', result: message.result });
        else progress = message.result;
      };
      const onError = ({ message }: Error) =>
        finish({ how: 'unavailable', reason: `the sandbox needs setpriv and unshare (${message})` });
      const onClose = (code: number | null, signal: string | null) => {
        const cause = this.output.trim().split('\n').at(-1) || (signal ?? `exit code ${code}`);
        const reason = /^(unshare|setpriv): /.test(cause)
          ? `this machine does not allow the namespaces of the sandbox (${cause})`
          : `the sandbox has ended (${cause})`;
        finish(
          progress === undefined ? { how: 'unavailable', reason } : { how: 'stopped', result: progress },
        );
      };
      const stopListening = onAbort(this.signal, () => finish({ how: 'stopped', result: progress }));
      keepAlive(child, true);
      child.on('message', onMessage).on('close', onClose).on('error', onError);
      // A failure to send means that the process has ended, which its other events report.
      if (child.connected) child.send(request, () => {});
    });
  }

  /** Ends all processes of the sandbox, and frees its files. */
  private close(): void {
    this.child?.kill('SIGKILL');
    this.child = undefined;
  }

  private start(): ChildProcess {
    const command = [...IN_NAMESPACES, process.execPath, fileURLToPath(PROGRAM)];
    // In a session of its own it receives no Ctrl-C, so that a stopped server is never mistaken for a crash.
    const child = spawn('setpriv', command, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'], detached: true });
    const forget = () => {
      if (this.child === child) this.child = undefined;
    };
    this.output = '';
    child.on('error', forget).on('exit', forget);
    child.stderr?.on('data', (data) => {
      this.output = `${this.output}${data}`.slice(-MAX_OUTPUT);
    });
    return child;
  }
}

/** An idle sandbox must not keep this process alive. */
function keepAlive(child: ChildProcess, isBusy: boolean): void {
  for (const handle of [child, child.channel, child.stderr as Socket | null])
    handle?.[isBusy ? 'ref' : 'unref']();
}
