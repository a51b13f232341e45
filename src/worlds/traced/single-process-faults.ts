import { outside } from '../../core/determinism/thread-state.ts';
import type { SingleProcessFault } from '../../core/faults/single-process.ts';
import type { NodeServers } from '../node/servers/node-servers.ts';
import { KillReaction } from '../servers/kill-reaction.ts';
import type { Job } from './kernel/job.ts';
import type { VirtualKernel } from './kernel/machine.ts';
import type { LinuxProcess } from './kernel/process.ts';
import { SIGCONT, SIGKILL, SIGSTOP, signalFrom } from './kernel/signals.ts';

/** The faults of single processes on a node, since its last start or kill. */
export class SingleProcessFaults {
  /** The servers that a fault has killed. The supervisor must not restart them. */
  readonly killed = new Set<Job>();
  readonly paused = new Set<LinuxProcess>();
  private readonly reaction = new KillReaction({
    after: (delay, action) => this.node.machine.at(this.node.machine.now + delay, action),
    isStalled: () => this.node.paused || this.paused.size > 0 || this.node.machine.disk.policy.slow > 0,
  });
  private readonly node: NodeServers & { readonly machine: VirtualKernel };

  constructor(node: SingleProcessFaults['node']) {
    this.node = node;
  }

  /** Whether a kill may explain the exit of another process now. */
  get explainsExit(): boolean {
    return this.reaction.isPending;
  }

  inject(fault: SingleProcessFault): string {
    if (fault.kind === 'process/restore') return this.restore();
    const { node } = this;
    const { child } = fault;
    const candidates = [...node.machine.processes.values()].filter(
      (process) =>
        process.job.name === fault.process && (process === process.job.process) === (child === undefined),
    );
    const victim = candidates[(child ?? 0) % candidates.length];
    if (victim === undefined || node.paused || node.isStopping) return 'no such process';
    if (fault.kind === 'process/pause-one') {
      this.paused.add(victim);
      this.signal(victim, SIGSTOP);
      return 'paused';
    }
    if (child === undefined) this.killed.add(victim.job);
    this.reaction.onKill();
    this.signal(victim, SIGKILL);
    return 'killed';
  }

  /** Must be called when the node is killed or started. */
  end(): void {
    this.killed.clear();
    this.paused.clear();
    this.reaction.end();
  }

  private restore(): string {
    for (const process of this.paused) this.signal(process, SIGCONT);
    this.paused.clear();
    this.reaction.onRestore();
    if (this.killed.size === 0) return 'restored';
    this.node.kill();
    return 'killed the rest';
  }

  private signal(process: LinuxProcess, signal: number): void {
    const { machine } = this.node;
    machine.at(machine.now, () => void outside(() => process.signals.receive(signalFrom(null, signal))));
  }
}
