// The process in which `--verify-determinism` repeats a test.
import { once } from 'node:events';
import { nondeterminismIn } from '../../../checkers/any-run/repetition.ts';
import { jsonOf } from '../../../histories/plain-value.ts';
import { resolveSpec } from '../../core/spec/resolve.ts';
import type { Request, WorkerMessage } from '../../worlds/hosts/worker-process/protocol.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { describeError } from './describe-error.ts';
import { runSpec } from './run-spec.ts';

/** A clock offset that changes the year, month, weekday and hour. It goes back in time, so that no cache looks expired. */
const CLOCK_OFFSET = 400 * 24 * 3_600_000 + 7 * 3_600_000;

const EVENTS_PER_MESSAGE = 10_000;

const [{ spec }] = (await once(process, 'message')) as [Extract<Request, { readonly type: 'repeat' }>];
setClockBack();
try {
  const resolved = resolveSpec(spec, await registryWith(spec));
  let events: string[] = [];
  const { outcome } = await runSpec(resolved, {
    onHappening(happening) {
      if (events.push(jsonOf(happening)) < EVENTS_PER_MESSAGE) return;
      void send({ type: 'message', value: events });
      events = [];
    },
  });
  await send({ type: 'message', value: events });
  const result = { fingerprint: outcome.fingerprint, nondeterminism: nondeterminismIn(outcome.verdicts) };
  await send({ type: 'result', result });
} catch (error) {
  await send({ type: 'error', message: describeError(error), blame: 'momus' });
}
// Exit despite any timers and connections that the program has left open.
process.exit();

/** Resolves once the message is sent, so that exiting does not lose it. */
function send(message: WorkerMessage): Promise<void> {
  return new Promise((resolve) => process.send!(message, () => resolve()));
}

/** Sets back the clock for programs that are imported after this. */
function setClockBack(): void {
  const { now } = Date;
  Date.now = () => now() - CLOCK_OFFSET;
  globalThis.Date = new Proxy(Date, {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [Date.now()] : args, newTarget),
  });
}
