import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import { STOP_SIGNALS } from '../../core/world/stop-rules.ts';

const POLL_INTERVAL: Nanos = 100 * MILLISECOND;

/** The processes of a node that have outlived their parents. */
export interface Orphans {
  pids(): readonly number[];
  signal(pid: number, signal: number): void;
  after(delay: Nanos, action: () => void): void;
}

/** Extends a shutdown to the processes that a node's servers leave behind, such as the real server under a wrapper script. */
export class OrphanShutdown {
  private readonly orphans: Orphans;
  private shutdown: { readonly stopSignal: number; signal: number } | undefined;
  private readonly signalled = new Set<number>();

  constructor(orphans: Orphans) {
    this.orphans = orphans;
  }

  get isPending(): boolean {
    return this.shutdown !== undefined && this.orphans.pids().length > 0;
  }

  /** Records that the servers were sent their stop signal. A repeated signal also reaches the orphans again. */
  begin(stopSignal: number): void {
    this.shutdown ??= { stopSignal, signal: STOP_SIGNALS.SIGTERM };
    this.signalled.clear();
  }

  /** Records a server's exit. A wrapper that died of the stop signal has not forwarded it. Other orphans get SIGTERM, as from systemd. */
  noteExit(code: number, isLast: boolean): void {
    const { shutdown, orphans, signalled } = this;
    if (shutdown === undefined) return;
    if (code === 128 + shutdown.stopSignal) shutdown.signal = shutdown.stopSignal;
    const poll = (): void => {
      if (this.shutdown !== shutdown || !this.isPending) return;
      for (const pid of orphans.pids().filter((pid) => !signalled.has(pid))) {
        signalled.add(pid);
        orphans.signal(pid, shutdown.signal);
      }
      orphans.after(POLL_INTERVAL, poll);
    };
    if (isLast && this.isPending) orphans.after(POLL_INTERVAL, poll);
  }

  end(): void {
    this.shutdown = undefined;
  }
}
