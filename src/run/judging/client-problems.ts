import { CommonErrors } from '../../../checkers/any-run/common-errors.ts';
import { blindSpot, blindSpotVerdictFields } from '../../../checkers/blind-spot.ts';
import type { Verdict } from '../../../checkers/checker.ts';
import {
  CLIENT_RESTARTED,
  isClientProgramError,
  RESULT_OMITTED,
  VALUE_OMITTED,
} from '../../../histories/client-program-errors.ts';
import type { History } from '../../../histories/history.ts';
import { NEMESIS, OK } from '../../../histories/op.ts';
import type { ConnectionErrorListener } from '../../core/controller/client-thread.ts';
import { counted } from '../../core/text/counts.ts';
import { printable } from '../../core/text/in-quotes.ts';

const CHECKER = 'clients';

const CANNOT_SPAWN =
  'in virtual time, child_process starts only Node.js programs; use newClient: programClient([...]) from momus/servers';

/** Collects the problems of a run's clients: errors of `open`, and client programs that exit or never respond. */
export class ClientProblems {
  private readonly openErrors = new Map<string, number>();
  private readonly withoutValues = new Map<string, string>();
  private omission: string | undefined;
  private programError: string | undefined;

  readonly onConnectionError: ConnectionErrorListener = (method, error) => {
    const explained = error.startsWith('child_process: ') ? CANNOT_SPAWN : error;
    if (method === 'open') this.openErrors.set(explained, (this.openErrors.get(explained) ?? 0) + 1);
    else if (error.startsWith(VALUE_OMITTED))
      this.withoutValues.set(error.slice(VALUE_OMITTED.length).split(',')[0]!, error);
    else if (error.startsWith(RESULT_OMITTED))
      this.omission ??= `${error}; write it even if it is 0 or empty, and report an error as "fail" or "info"`;
    else if (isClientProgramError(error)) this.programError ??= error;
  };

  verdicts(history: History): Verdict[] {
    const exits = new CommonErrors();
    let [failed, hasResponse] = [0, false];
    for (let i = 0; i < history.length; i++) {
      if (history.process[i] === NEMESIS) continue;
      if (history.type[i] === OK && history.value(i) != null) this.withoutValues.delete(history.fName(i));
      const error = history.error(i);
      if (isClientProgramError(error)) {
        exits.add(history, history.pair[i]!);
        failed++;
      } else
        hasResponse ||= history.type[i] === OK || ![undefined, 'timeout', CLIENT_RESTARTED].includes(error);
    }
    const [commonest] = [...this.openErrors].sort(([, a], [, b]) => b - a);
    const notes = [
      ...(commonest ? [`a client's open failed ${counted(commonest[1], 'time')} with: ${commonest[0]}`] : []),
      ...(hasResponse ? [] : (this.programError?.split('\n') ?? [])),
    ].map(printable);
    const [never] = this.withoutValues.values();
    const omitted = this.omission ?? (never && `${never}; write "value":null if the server has no value`);
    if (failed === 0 && notes.length === 0 && omitted === undefined) return [];
    const text = `${counted(failed, 'operation')} got no response, most often because ${exits.sorted[0]?.[0]}`;
    const spots = failed === 0 ? [] : [blindSpot('client-exit', printable(text))];
    return [
      {
        checker: CHECKER,
        valid: true,
        anomalies: [],
        counts: {},
        notes,
        ...blindSpotVerdictFields(spots),
        ...(omitted && { details: { omitted } }),
      },
    ];
  }
}

/** Returns an error message if a client program has omitted results, which then look like lost data. */
export function omittedResult(verdicts: readonly Verdict[]): string | undefined {
  return verdicts.find(({ checker }) => checker === CHECKER)?.details?.omitted as string | undefined;
}

/** If hardly any operation succeeded, moves the clients' problems to the verdict that says so. */
export function withClientProblems(verdicts: readonly Verdict[]): readonly Verdict[] {
  const clients = verdicts.find(({ checker }) => checker === CHECKER);
  const [problem, ...output] = clients?.notes ?? [];
  const undecided = verdicts.find(({ valid, code }) => valid === 'unknown' && code === 'failed-operations');
  if (problem === undefined || undecided === undefined) return verdicts;
  return verdicts.map((verdict) => {
    if (verdict === undecided) return { ...verdict, reason: `${verdict.reason}; ${problem}`, notes: output };
    return verdict === clients ? { ...verdict, notes: [] } : verdict;
  });
}
