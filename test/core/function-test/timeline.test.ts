// @module-tag randomized
import { expect, test } from 'vitest';
import { Signals } from '../../../src/core/function-test/templates/signals.ts';
import { type Stage, Timeline } from '../../../src/core/function-test/templates/timeline.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { kindOfCommand, STOP_FAULTS } from '../../../src/core/world/test-commands.ts';
import { seeds } from '../../effort.ts';

/** A command or a period of faults, with times in seconds. */
interface Span {
  readonly name: string;
  readonly from: number;
  to: number;
  isKilled?: true;
}

/** Plays commands, each with its duration in seconds, for 20 s. `events`: what programs report, by the second. */
async function play(
  durations: Record<string, number>,
  seed: number,
  events: Record<number, object> = { 1: { event: 'setup complete' } },
) {
  let now = 0;
  const timers = new Set<{ at: number; wake(): void }>();
  const after: Stage['after'] = (delay, wake) => {
    const timer = { at: now + delay, wake };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const spans: Span[] = [];
  const open = new Map<Span, () => void>();
  const begin = (name: string, lasts: number, stop?: AbortSignal) =>
    new Promise<boolean>((resolve) => {
      const span: Span = { name, from: now / SECOND, to: Number.POSITIVE_INFINITY };
      const end = () => {
        if (open.delete(span)) span.to = now / SECOND;
        resolve(!span.isKilled && !name.endsWith('_crashes'));
      };
      spans.push(span);
      open.set(span, end);
      after(lasts, end);
      stop?.addEventListener('abort', end);
    });
  const signals = new Signals();
  for (const [second, value] of Object.entries(events))
    after(Number(second) * SECOND, () => signals.note({ f: 'event', value, time: now } as never));
  const blindSpots: string[] = [];
  const stage: Stage = {
    ...{ signals, after, now: () => now, blindSpot: (text) => void blindSpots.push(text) },
    run: ({ name }) => begin(name, durations[name]! * SECOND),
    faults: async (lasts, stop) => void (await begin('faults', lasts, stop)),
    kill(kinds) {
      for (const [span, end] of open)
        if (kinds.includes(kindOfCommand(span.name)!)) {
          span.isKilled = true;
          end();
        }
    },
  };
  const commands = Object.keys(durations).map((name) => ({
    host: 'a',
    template: 't',
    name,
    kind: kindOfCommand(name)!,
  }));
  let isOver = false;
  const played = new Timeline(stage, commands, randomOf(seed)).play(20 * SECOND);
  played.catch(() => {}).then(() => (isOver = true));
  for (await new Promise(setImmediate); !isOver; await new Promise(setImmediate)) {
    const next = [...timers].reduce((first, timer) => (timer.at < first.at ? timer : first));
    timers.delete(next);
    now = next.at;
    next.wake();
  }
  await played;
  const named = (pattern: RegExp) => spans.filter(({ name }) => pattern.test(name));
  const beside = (span: Span) =>
    spans
      .filter((other) => other !== span && other.from < span.to && span.from < other.to)
      .map(({ name }) => name);
  return { spans, named, beside, blindSpots };
}

const ALL = {
  ...{ first_a: 1, first_b: 2, parallel_driver_a: 3, serial_driver_a: 1, singleton_driver_a: 25 },
  ...{ anytime_a: 3, eventually_a: 1, finally_a: 1 },
};

test('commands overlap only as their kinds permit', async () => {
  const seen = new Set<string>();
  for (const seed of seeds(30)) {
    const { spans, named, beside } = await play(ALL, seed);
    expect(named(/^first/)).toEqual([spans[0]]);
    expect([spans[0]!.from, beside(spans[0]!)]).toEqual([1, []]);
    for (const span of named(/^(serial|singleton)/))
      expect(beside(span).filter((name) => name.includes('driver'))).toEqual([]);
    if (named(/^singleton/).length > 0)
      expect(named(/driver/)).toEqual([expect.not.objectContaining({ isKilled: true })]);
    const [ending, ...more] = named(/^(eventually|finally)/);
    expect([more, beside(ending!)]).toEqual([[], []]);
    if (ending!.name === 'finally_a') expect(spans.filter(({ isKilled }) => isKilled)).toEqual([]);
    for (const span of spans)
      seen.add(span.isKilled ? 'killed' : beside(span).includes(span.name) ? 'overlapping' : span.name);
  }
  expect(seen).toEqual(new Set([...Object.keys(ALL), 'faults', 'killed', 'overlapping']));
});

test('faults stop for a quiet period, which a later request only extends', async () => {
  const quiet = (seconds: number) => ({ event: STOP_FAULTS, details: { seconds } });
  const { named } = await play({ anytime_a: 1 }, 1, {
    1: { event: 'setup complete' },
    5: quiet(4),
    6: quiet(1),
    8: quiet(2),
  });
  expect(named(/faults/).map(({ from, to }) => [from, to])).toEqual([
    [1, 5],
    [10, 21],
  ]);
});

test('a driver that never ends is a blind spot, and no finally command follows it', async () => {
  const { named, blindSpots } = await play({ parallel_driver_loop: 1e6, finally_a: 1 }, 1);
  expect([named(/finally/), blindSpots]).toEqual([
    [],
    ['t/parallel_driver_loop did not finish within 10m and was killed'],
  ]);
});

test('after a fault has killed a command, only an eventually command ends the run', async () => {
  const endings = async (commands: Record<string, number>, seed: number) =>
    (await play({ serial_driver_crashes: 1, ...commands }, seed))
      .named(/^(eventually|finally)/)
      .map(({ name }) => name);
  for (const seed of seeds(6)) {
    expect(await endings({ finally_a: 1 }, seed)).toEqual([]);
    expect(await endings({ finally_a: 1, eventually_a: 1 }, seed)).toEqual(['eventually_a']);
  }
});

test('nothing starts without the setup-complete signal', async () => {
  await expect(play(ALL, 1, {})).rejects.toThrow('no service signalled setup_complete');
});
