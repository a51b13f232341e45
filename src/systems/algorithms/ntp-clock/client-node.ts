import type { NodeId } from '../../../core/faults/fault.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Query } from '../shared/request-client.ts';
import { DRIFT_PPM, PANIC, STEP } from './constants.ts';
import { DisciplinedClock } from './disciplined-clock.ts';
import type { TimeMessage } from './messages.ts';
import { type Sample, sampleOf } from './sample.ts';
import type { Settings } from './settings.ts';
import { Stopwatches } from './stopwatches.ts';

/** An NTP client: it polls the server, corrects its own clock and tracks an error bound. */
export class TimeClient implements NodeProgram<TimeMessage, Query> {
  private readonly context: NodeContext<TimeMessage>;
  private readonly settings: Settings;
  private readonly server: NodeId;
  private readonly bugs: ReadonlySet<string>;
  private readonly clock: DisciplinedClock;
  /** A random id for this incarnation of the node. It changes at every restart. */
  private readonly life: number;
  private readonly stopwatches: Stopwatches;
  /** The clock's error bound at monotonic time `at`, excluding the offset that remains to be slewed. */
  private bound: { readonly error: Nanos; readonly at: Nanos } | null = null;
  private panicked = false;

  constructor(
    context: NodeContext<TimeMessage>,
    server: NodeId,
    settings: Settings,
    bugs: ReadonlySet<string>,
  ) {
    this.context = context;
    this.server = server;
    this.settings = settings;
    this.bugs = bugs;
    const initialOffset = bootOffset(settings['boot-offset'], context.random);
    this.clock = new DisciplinedClock(() => context.monotonic(), context.wallClock() + initialOffset);
    this.life = context.random.uint32();
    // Durations need the monotonic clock, because the time of day may be corrected during a measurement.
    const elapsed = () => (bugs.has('elapsed-by-wall-clock') ? this.clock.read() : context.monotonic());
    this.stopwatches = new Stopwatches(context, elapsed);
  }

  onStart(): void {
    this.poll();
  }

  /** `read` returns the time and its error bound (null until synchronized). `elapsed` waits and measures the wait. */
  onRequest(request: RequestId, { f, value }: Query): void {
    const { clock, life, context } = this;
    if (f === 'elapsed') {
      this.stopwatches.start(request, value as number);
    } else if (this.panicked) {
      context.reply(request, { type: 'fail', error: 'panic', rejection: 'decision' });
    } else {
      const reading = { time: clock.read(), error: this.errorBound(), life, steps: clock.steps };
      context.reply(request, { type: 'ok', value: reading });
    }
  }

  onMessage(_from: NodeId, message: TimeMessage): void {
    // Ignore responses to requests from before a step or restart: their t1 is on a different time scale.
    if (message.type !== 'response' || message.clock !== this.timeScaleId() || this.panicked) return;
    const sample = sampleOf(message, this.clock.read(), this.bugs);
    const current = this.errorBound();
    // Discard a sample whose error is no smaller than the current bound (RFC 5905, section 10: the clock filter).
    if (current === null || sample.error < current) this.correct(sample);
  }

  onTimer(name: string): void {
    if (!this.stopwatches.onTimer(name)) this.poll();
  }

  private poll(): void {
    this.context.send(this.server, { type: 'request', clock: this.timeScaleId(), t1: this.clock.read() });
    this.context.setTimer('poll', this.settings.poll);
  }

  private correct({ offset, error }: Sample): void {
    const size = Math.abs(offset);
    if (size > PANIC) {
      this.panicked = true;
      return;
    }
    this.bound = { error, at: this.context.monotonic() };
    // Slew small offsets: applications tolerate a slightly fast or slow clock, but not one that goes back.
    if (size >= STEP || this.bugs.has('steps-small-offsets')) this.clock.step(offset);
    else this.clock.slew(offset);
  }

  private errorBound(): Nanos | null {
    if (this.bound === null) return null;
    const age = this.context.monotonic() - this.bound.at;
    const drift = Math.ceil((age * DRIFT_PPM) / 1e6);
    return this.bound.error + drift + Math.abs(this.clock.remaining());
  }

  private timeScaleId(): string {
    return `${this.life}/${this.clock.steps}`;
  }
}

/** A random initial clock offset of either sign. Its size is roughly log-uniform between 1 ms and `max`. */
function bootOffset(max: Nanos, random: RandomStream): Nanos {
  let doublings = 0;
  while (MILLISECOND * 2 ** (doublings + 1) <= max) doublings++;
  const size = Math.min(max, Math.floor(MILLISECOND * 2 ** random.int(doublings + 1) * (1 + random.float())));
  return random.chance(0.5) ? size : -size;
}
