import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext, RequestId } from '../../../core/world/node-program.ts';

/** Serves `elapsed` requests: waits for a given time and reports the duration that `clock` measured. */
export class Stopwatches {
  private readonly context: NodeContext<never>;
  private readonly clock: () => Nanos;
  private readonly running = new Map<string, { readonly request: RequestId; readonly since: Nanos }>();
  private started = 0;

  constructor(context: NodeContext<never>, clock: () => Nanos) {
    this.context = context;
    this.clock = clock;
  }

  /** Responds to the request after about `wait`, with the measured duration. */
  start(request: RequestId, wait: Nanos): void {
    const name = `stopwatch/${++this.started}`;
    this.running.set(name, { request, since: this.clock() });
    this.context.setTimer(name, wait);
  }

  /** Handles a timer. Returns false if it does not belong to a stopwatch. */
  onTimer(name: string): boolean {
    const watch = this.running.get(name);
    if (watch === undefined) return false;
    this.running.delete(name);
    this.context.reply(watch.request, { type: 'ok', value: this.clock() - watch.since });
    return true;
  }
}
