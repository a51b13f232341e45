import type { NodeId } from '../../../../../../core/faults/fault.ts';
import { KEPT_APART, TOOK_TURNS } from '../../../../../../core/function-test/judging/database-events.ts';
import type { Observation } from '../../../../../../core/world/world.ts';
import { Overlaps } from './overlaps.ts';

/** Receives reports from the program of a simulated database. */
export interface DatabaseReports {
  /** A client waits for another one's transaction. */
  onWait(): void;
  onStatement(client: number, sql: string): void;
  /** A client has all its answers and no transaction open, or is gone. */
  onIdle(client: number): void;
}

/** Records where simulated databases may hide conflicts, since all their clients share one session. */
export class DatabaseWatch {
  private readonly observe: (observation: Observation) => void;
  private readonly databases = new Map<NodeId, Overlaps>();
  private readonly shown = new Set<string>();

  constructor(observe: (observation: Observation) => void) {
    this.observe = observe;
  }

  /** Creates the receiver for a database that starts on this machine, perhaps again. */
  reportsOf(node: NodeId): DatabaseReports {
    const overlaps =
      this.databases.get(node) ?? new Overlaps((table) => this.show(KEPT_APART, node, { table }));
    this.databases.set(node, overlaps);
    overlaps.endAll();
    return {
      onWait: () => this.show(TOOK_TURNS, node, null),
      onStatement: (client, sql) => overlaps.ask(client, sql),
      onIdle: (client) => overlaps.end(client),
    };
  }

  /** Records the first event of each kind. */
  private show(f: string, node: NodeId, value: unknown): void {
    const what = `${f} ${node}`;
    if (this.shown.has(what)) return;
    this.shown.add(what);
    this.observe({ f, node, value });
  }
}
