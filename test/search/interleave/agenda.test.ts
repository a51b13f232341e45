import { expect, test } from 'vitest';
import { SERIAL_CHECKER } from '../../../checkers/serial/serial.ts';
import { Agenda } from '../../../src/search/interleave/agenda.ts';
import type { Finding, ScenarioSearch, Turn } from '../../../src/search/interleave/scenario.ts';

function race(name: string, isInState: boolean): Finding {
  const verdict = {
    checker: SERIAL_CHECKER,
    valid: false,
    anomalies: [{ kind: 'race' }],
    details: { isInState },
  };
  return { keys: [name], outcome: { valid: false, verdicts: [verdict] } } as unknown as Finding;
}

/** Lists the work on three operations. The race of the first changes a status, and that of the second changes data. */
async function workOf(isLate: boolean, limit = Number.POSITIVE_INFINITY): Promise<string[]> {
  const log: string[] = [];
  const searchOf = (scenario: object, turns: [string, Partial<Turn>][]) => ({
    scenario: { ...scenario, isPlanned: true },
    async takeTurn() {
      const [name, turn] = turns.shift()!;
      log.push(name);
      return { planned: 0, others: 0, findings: [], ...turn };
    },
  });
  const searches = [race('status', false), race('data', true), undefined].flatMap((suspect, operation) => [
    searchOf({ operation, with: operation, isInFirstRound: true }, [
      [`race ${operation}`, { ...(suspect && { suspect }) }],
      [`examine ${operation}`, { findings: [suspect!] }],
    ]),
    searchOf({ operation }, [[`interrupt ${operation}`, {}]]),
  ]);
  const agenda = new Agenda(searches as unknown as ScenarioSearch[]);
  for (;;) {
    const work = agenda.next(isLate, log.length >= limit);
    if (work === undefined) return log;
    if ('finding' in work) log.push(`confirm ${work.finding.keys[0]}`);
    else agenda.add(work.task, await work.task.perform());
  }
}

test('each kind is raced first, wrong data is confirmed next, and a different status last', async () => {
  expect((await workOf(false)).join(', ')).toBe(
    'race 0, race 1, race 2, examine 1, confirm data, examine 0, interrupt 0, interrupt 1, interrupt 2, confirm status',
  );
});

test('late in the budget, no confirmation waits', async () => {
  expect((await workOf(true)).slice(0, 4)).toEqual(['race 0', 'examine 0', 'confirm status', 'race 1']);
});

test('the limit ends the trials, but not the confirmations', async () => {
  expect(await workOf(false, 1)).toEqual(['race 0', 'examine 0', 'confirm status']);
});
