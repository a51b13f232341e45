import type { NodeId } from '../../../core/faults/fault.ts';
import type { RequestId } from '../../../core/world/node-program.ts';
import type { Query } from '../shared/log-client.ts';
import type { OutputCommit } from '../shared/output-commit.ts';
import type { Answer } from '../shared/state-machine.ts';
import { StubbornLinks } from '../shared/stubborn-links.ts';
import { idOf, type RpcMessage } from './messages.ts';

/** A call that has no result yet. */
interface PendingCall {
  readonly request: RequestId;
  /** Whether the call was already pending at the previous tick. */
  isOverdue: boolean;
}

/** The caller's side of RPC (Birrell and Nelson 1984): retransmits a call with the same id until its result arrives. */
export class Stub {
  private readonly output: OutputCommit<RpcMessage>;
  private readonly server: NodeId;
  private readonly bugs: ReadonlySet<string>;
  private readonly links: StubbornLinks<Query>;
  private readonly pending = new Map<string, PendingCall>();

  constructor(output: OutputCommit<RpcMessage>, server: NodeId, bugs: ReadonlySet<string>) {
    this.output = output;
    this.server = server;
    this.bugs = bugs;
    this.links = new StubbornLinks((to, calls) => output.send(to, { type: 'calls', calls }));
  }

  call(request: RequestId, query: Query): void {
    this.pending.set(idOf(query), { request, isOverdue: false });
    this.links.send(this.server, idOf(query), query);
  }

  onResult(id: string, answer: Answer): void {
    this.links.acknowledge(this.server, [id]);
    const pending = this.pending.get(id);
    this.pending.delete(id);
    if (pending !== undefined) this.output.reply(pending.request, answer);
  }

  /** Called once per retry interval. */
  onTick(): void {
    // The bug: an unanswered call is reported as failed, although it may have been performed.
    if (this.bugs.has('no-retry')) this.failOverdueCalls();
    else this.links.resend();
  }

  private failOverdueCalls(): void {
    for (const [id, pending] of this.pending) {
      if (pending.isOverdue) this.onResult(id, { type: 'fail', error: 'timeout' });
      pending.isOverdue = true;
    }
  }
}
