import type { NodeId } from '../../../../../../core/faults/fault.ts';
import {
  SERIALIZED_EVENT,
  TOOK_TURNS,
} from '../../../../../../core/function-test/judging/database-events.ts';
import type { Observation } from '../../../../../../core/world/world.ts';
import { Overlaps } from './overlaps.ts';

/** Receives reports from the program of a simulated database. */
export interface DatabaseReports {
  /** Called when a client has to wait for another client's transaction. */
  onWait(): void;
  onStatement(client: number, sql: string): void;
  /** Called when a client has received all responses and has no open transaction, or has disconnected. */
  onIdle(client: number): void;
}

/**
 * Records when the emulated database may have hidden a conflict. All its clients share one session, so transactions never run
 * concurrently.
 */
export class DatabaseWatch {
  private readonly observe: (observation: Observation) => void;
  private readonly databases = new Map<NodeId, Overlaps>();
  private readonly reported = new Set<string>();

  constructor(observe: (observation: Observation) => void) {
    this.observe = observe;
  }

  /** Creates the report callbacks for a database that starts or restarts on this machine. */
  reportsOf(node: NodeId): DatabaseReports {
    const overlaps =
      this.databases.get(node) ?? new Overlaps((table) => this.reportOnce(SERIALIZED_EVENT, node, { table }));
    this.databases.set(node, overlaps);
    overlaps.endAll();
    return {
      onWait: () => this.reportOnce(TOOK_TURNS, node, null),
      onStatement: (client, sql) => overlaps.ask(client, sql),
      onIdle: (client) => overlaps.end(client),
    };
  }

  /** Records the first event of each kind per node. */
  private reportOnce(f: string, node: NodeId, value: unknown): void {
    const key = `${f} ${node}`;
    if (this.reported.has(key)) return;
    this.reported.add(key);
    this.observe({ f, node, value });
  }
}
