import { nondeterminismIn } from '../../../../checkers/any-run/repetition.ts';
import { jsonOf } from '../../../../histories/plain-value.ts';
import { anomalyKinds } from '../../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { grouped } from '../../../core/text/counts.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { sanitizeName, wrap } from '../../../report/layout.ts';
import { runInOtherProcess } from '../../../run/perform/other-process.ts';
import { runSpec } from '../../../run/perform/run-spec.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Likely causes of a difference between runs of actors, depending on the process in which the differing run took place. */
const SAME_PROCESS_HINT = 'both runs were in this process: a module may keep state between runs';
const OTHER_PROCESS_HINT =
  'the second run was in another process, with another time zone, language and date: the program depends on one of these, or on the process itself';

/** Programs on hosts keep no state between runs, and see neither the real time zone nor the real date. */
const HOSTS_HINT =
  'each run starts new programs, so the likely cause is a file that changed between the runs, or a source of nondeterminism that Momus does not control; if docs/platforms-and-limits.md does not list it, please report it';
const PREEMPTION_HINT = 'this is a limitation of Momus';

/** How a run differs from the first. */
interface Difference {
  /** The index of the first simulator event that differs. Undefined if only the values of operations differ. */
  readonly index: number | undefined;
  readonly first: string;
  readonly other: string;
}

/** Verifies that each test is deterministic, and returns the exit code. */
export async function verifyDeterminism(tests: readonly ResolvedSpec[], terminal: Terminal): Promise<number> {
  let code: number = EXIT.valid;
  for (const test of tests) {
    if (tests.length > 1) terminal.out(terminal.paint.bold(sanitizeName(test.spec.workload)));
    if (!(await isDeterministic(test, terminal))) code = EXIT.invalid;
  }
  return code;
}

/**
 * Runs a test three times, the last time in another process, and compares every simulator event, not just the history.
 * Prints the result.
 */
async function isDeterministic(resolved: ResolvedSpec, terminal: Terminal): Promise<boolean> {
  const { spec } = resolved;
  const { paint } = terminal;
  const first: string[] = [];
  const { outcome } = await runSpec(resolved, {
    onHappening: (happening) => first.push(jsonOf(happening)),
  });
  const secondComparison = new Comparison(first, outcome.fingerprint);
  const secondRun = await runSpec(resolved, {
    onHappening: (happening) => secondComparison.compare(jsonOf(happening)),
  });
  let difference = secondComparison.end(secondRun.outcome);
  let hint = SAME_PROCESS_HINT;
  let [preemption] = nondeterminismIn([...outcome.verdicts, ...secondRun.outcome.verdicts]);
  if (difference === undefined) {
    const thirdComparison = new Comparison(first, outcome.fingerprint);
    const thirdRun = await runInOtherProcess(spec, thirdComparison.compare);
    difference = thirdComparison.end(thirdRun);
    hint = OTHER_PROCESS_HINT;
    if ('nondeterminism' in thirdRun) preemption ??= thirdRun.nondeterminism[0];
  }
  if (preemption !== undefined) hint = `${preemption}; ${PREEMPTION_HINT}`;
  else if (resolved.kind === 'function' || outcome.platform !== undefined) hint = HOSTS_HINT;
  if (difference === undefined) {
    const agreed = `three runs of seed ${spec.seed} agree in all ${grouped(first.length)} events`;
    terminal.out(`${paint.green('✓ deterministic')}: ${agreed} · fingerprint ${outcome.fingerprint}`);
    // A function test sets the time zone and language of its programs itself.
    const environmentNote = resolved.kind === 'function' ? '' : ', with another time zone, language and date';
    terminal.out(`  ${paint.dim(`one run was in another process${environmentNote}`)}`);
    if (preemption !== undefined) terminal.out(wrap(paint.yellow(`! ${hint}`), terminal.width, '  '));
    if (outcome.valid !== true) {
      const verdict = outcome.valid === false ? `invalid (${anomalyKinds(outcome).join(', ')})` : 'unknown';
      const text = `! the verdict of this run is ${verdict}; run it without --verify-determinism for the details`;
      terminal.out(wrap(paint.yellow(text), terminal.width, '  '));
    }
    return true;
  }
  const position =
    difference.index === undefined
      ? 'only in the values of operations'
      : `at event ${grouped(difference.index)}`;
  terminal.out(
    `${paint.red('✗ not deterministic')}: two runs of seed ${spec.seed} differ, first ${position}`,
  );
  terminal.out(`  ${paint.dim('first run ')}  ${difference.first}`);
  terminal.out(`  ${paint.dim('second run')}  ${difference.other}`);
  terminal.out(wrap(paint.dim(hint), terminal.width, '  '));
  return false;
}

/** Compares a run with the first, event by event. */
class Comparison {
  private readonly first: readonly string[];
  private readonly fingerprint: string;
  private events = 0;
  private difference: Difference | undefined;

  constructor(first: readonly string[], fingerprint: string) {
    this.first = first;
    this.fingerprint = fingerprint;
  }

  readonly compare = (line: string): void => {
    if (this.difference === undefined && line !== this.first[this.events]) this.recordDifference(line);
    this.events++;
  };

  /** Returns the first difference. Call it when the run is over. */
  end(end: { readonly fingerprint: string } | { readonly error: string }): Difference | undefined {
    if (this.difference !== undefined) return this.difference;
    if ('error' in end) this.recordDifference(`failed: ${end.error}`);
    else if (this.events < this.first.length) this.recordDifference('the end');
    else if (end.fingerprint !== this.fingerprint)
      this.difference = {
        index: undefined,
        first: `fingerprint ${this.fingerprint}`,
        other: `fingerprint ${end.fingerprint}`,
      };
    return this.difference;
  }

  private recordDifference(other: string): void {
    this.difference = { index: this.events, first: this.first[this.events] ?? 'the end', other };
  }
}
