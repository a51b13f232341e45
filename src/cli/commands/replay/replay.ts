import { writeFileSync } from 'node:fs';
import { together } from '../../../../checkers/compose.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { withUnverified } from '../../../core/spec/blind-spots.ts';
import { anomalyKinds, type Outcome } from '../../../core/spec/outcome.ts';
import { nodesOf, type ResolvedSpec } from '../../../core/spec/resolve.ts';
import { allOf, collectSentMessages, type Sent } from '../../../core/world/happening.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { EXIT, exitCode } from '../../../findings/exit-codes.ts';
import { formatRunVerdicts, runFacts } from '../../../report/judged-run.ts';
import { commandForRun } from '../../../report/record/commands.ts';
import { summarizeVerdicts } from '../../../report/record/judged.ts';
import { recordOf } from '../../../report/record/record.ts';
import { diagramOf } from '../../../report/space-time/diagram.ts';
import { testHeader } from '../../../report/test-header.ts';
import { fingerprintOf } from '../../../run/judging/judge.ts';
import { runJudgedInThread } from '../../../run/judging/judge-in-thread.ts';
import { usedFilesOf, usedProgramsOf } from '../../../run/judging/programs-of.ts';
import { performTest } from '../../../run/perform/perform-test.ts';
import { ProgressMeter } from '../../../run/pool/run-progress.ts';
import { isUnconfirmed } from '../../../run/snapshots/confirm.ts';
import { compareRuns } from '../../../run/stored-runs/compare-runs.ts';
import { pastFailureOf } from '../../../search/regress/past-failure-of.ts';
import { isCrashState } from '../../../search/regress/saved-crash.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import { Store } from '../../../store/store.ts';
import { checkCoverageFlag, withCoverage } from '../../flags/coverage.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import { reportRunCoverage } from '../../reports/coverage.ts';
import { notRepeatedError, recordedByText } from '../../reports/earlier-release.ts';
import { warnOfNewerRun } from '../../reports/newer-run.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import { withRunProgress } from '../../terminal/progress.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { runInDetail } from '../test/test.ts';
import { comparisonText } from './comparison.ts';
import { confirmFix, extraRunLimits } from './confirm.ts';
import { coreDumper } from './cores.ts';
import { checkDebuggerFlags, debuggerFlagIn } from './debugger-flags.ts';
import { eventLog } from './event-log.ts';
import { gdbServer } from './gdb.ts';
import { inspector } from './inspect.ts';
import { findMovedFailure } from './moved-failure.ts';
import { hasFinding, type Nearby, nearbyAmong, nearbyText, searchNearby } from './nearby.ts';
import { type OpenedRun, openRunOrFile } from './open-spec.ts';
import { replayPage, showRecorded } from './replay-page.ts';
import { changedCode, changesBetween, runEnvironmentOf } from './what-changed.ts';

/** `momus replay`: replays a run and, if a changed program now passes, also tries other seeds. Returns the exit code. */
export async function replay(run: string, flags: ReplayFlags, terminal: Terminal): Promise<number> {
  checkDebuggerFlags(flags);
  const store = new Store(flags.store);
  const opened = await openRunOrFile(run, store);
  const { resolved, past, recorded, recordedBy } = opened;
  // An unconfirmed trial lacks some of its serial runs, so its history cannot be compared.
  if (recorded !== undefined && isUnconfirmed(recorded)) return replay(recorded.specFile, flags, terminal);
  // A debugger would see the breakpoints.
  checkCoverageFlag([resolved], flags, { '--gdb': flags.gdb, '--core': flags.core });
  if (!isSimulated(resolved.spec.world)) {
    if (flags.report !== undefined) return showRecorded(recorded, flags.report, terminal);
    return runAgain(resolved, run, recorded, flags, terminal);
  }
  warnOfNewerRun(store, run, terminal);
  if (debuggerFlagIn(flags) !== undefined) await requireSameRun(run, opened);
  const extra = extraRunLimits(flags, resolved);
  const log = eventLog(resolved, flags, terminal);
  const page = replayPage(resolved, recorded, run, flags, terminal);
  const messages: Sent[] = [];
  const inspected =
    (await inspector(resolved, recorded, flags, terminal)) ??
    (await gdbServer(resolved, recorded, flags, terminal)) ??
    (await coreDumper(resolved, recorded, run, flags, terminal));
  if (!flags.json) terminal.out(`${testHeader(resolved, `seed ${resolved.spec.seed}`, terminal)}\n`);
  const onHappening = allOf([
    log?.onHappening,
    page?.onHappening,
    flags.diagram === undefined ? undefined : collectSentMessages(messages),
  ]);
  const states = flags.log || page !== undefined;
  const meter = new ProgressMeter();
  meter.begin(resolved.spec.timeLimit, 'starting');
  const showsProgress = resolved.kind === 'system' && resolved.servers && !log && !inspected;
  const perform = () =>
    runJudgedInThread(resolved, {
      onHappening,
      states,
      ...(showsProgress && { onEvent: meter.onEvent }),
      ...inspected?.listeners,
    });
  const [{ outcome: alone, history }, measured] = await withCoverage([resolved], flags, () =>
    withRunProgress(() => (showsProgress ? meter.progress : undefined), terminal, perform),
  ).catch(async (error) => {
    if (inspected?.showsFailedStart) await inspected.end();
    throw inspected?.explain?.(error) ?? error;
  });
  log?.end();
  await inspected?.end();
  const fresh = withUnverified(alone);
  const judged = summarizeVerdicts(fresh.verdicts, history);
  const compared = recorded && (await compareRuns(recorded, history, fresh.fingerprint));
  // An identical replay keeps the fingerprint under which the run was stored.
  const outcome = compared?.same
    ? { ...fresh, fingerprint: compared.fingerprint ?? fresh.fingerprint }
    : fresh;
  if (flags.diagram !== undefined) {
    const observed = { history, messages, nodes: nodesOf(resolved) };
    writeFileSync(flags.diagram, diagramOf(outcome.spec, judged, observed));
  }
  const hasFailed = (recorded ?? past).anomalies.length > 0;
  const passesNow = hasFailed && alone.valid === true && compared?.same !== true;
  // A spec file has no history to compare.
  const mayDiffer = compared ? !compared.same : recordedBy !== undefined;
  const isFindingGone = hasFailed && mayDiffer && !hasFinding(anomalyKinds(outcome), recorded ?? past);
  const repeats = passesNow || compared?.same === false ? await isDeterministic(resolved, outcome) : true;
  // Write no page if the replay diverged, because it would be mistaken for the stored run's page.
  const report = compared?.same === false ? undefined : page?.write(outcome, history);
  const { momus, out, paint } = terminal;
  const location =
    recorded === undefined ? { replay: commandForRun('replay', { momus, run }) } : store.place(run);
  const record = recordOf(outcome, judged, { momus, ...location, ...(report && { report }) });
  if (!flags.json) {
    out(`${formatRunVerdicts(record, terminal)}\n\n${runFacts(record, terminal)}`);
    if (recorded !== undefined)
      out(comparisonText(compared!, recorded, resolved, { repeats, recordedBy, ...outcome }, terminal));
    else if (!repeats) out(`  ${paint.red.bold('✗ not deterministic')}: a second run differs`);
    else if (isFindingGone)
      out(`  ${paint.yellow.bold('! not the saved failure')}: ${recordedByText(recordedBy!)}`);
    if (report !== undefined) out(`  ${paint.dim('report')}  ${report}`);
    else if (page !== undefined)
      terminal.err(
        terminal.paintErr.yellow('no report was written, because the replay differs from the stored run'),
      );
  }
  const coverage = measured && reportRunCoverage(measured, store, terminal, flags);
  // A log, page, diagram or debugger concerns only this run, so skip the other seeds.
  const isInspected =
    log !== undefined || page !== undefined || flags.diagram !== undefined || inspected !== undefined;
  const failure =
    recorded !== undefined && (passesNow || isFindingGone) ? await pastFailureOf(recorded) : past;
  const changes =
    compared?.same === false && recorded?.record
      ? changesBetween(
          recorded.record,
          runEnvironmentOf(outcome),
          resolved.kind === 'function' || resolved.servers,
        )
      : undefined;
  const isOtherMachine = changes?.software.length === 0 && changes.machine.length > 0;
  // A failure can vanish without a fix under another release of Momus, or on another kernel or CPU.
  const hasVanished = passesNow && (isOtherMachine || recordedBy !== undefined);
  const mayBeFixed = passesNow && !hasVanished;
  // In a changed program, the numbers of a crash state may mean a crash that the test is not expected to survive.
  const searchesCrashes =
    isCrashState(resolved.spec) && !isOtherMachine && (passesNow || (hasFailed && mayDiffer));
  const mayRunMore = repeats && extra.most > 0 && !isInspected && !searchesCrashes;
  const search = { extra, store, terminal };
  const fix = mayBeFixed && mayRunMore ? await confirmFix(resolved, failure, search) : undefined;
  let nearby: Nearby | undefined;
  if (fix !== undefined && fix.confirmation.failed > 0)
    nearby = nearbyAmong(fix.results, failure, resolved, search);
  else if (fix === undefined && isFindingGone && mayRunMore)
    nearby = await searchNearby(resolved, failure, search);
  const seemsFixed = mayBeFixed && (fix === undefined || fix.code === EXIT.valid);
  const mayHaveMoved = passesNow && recordedBy !== undefined && !nearby?.replay;
  const moved =
    (searchesCrashes || seemsFixed || mayHaveMoved) && repeats && !isInspected
      ? await findMovedFailure(resolved, failure, { runs: fix?.results.length ?? 0, store, terminal })
      : undefined;
  if (flags.json) {
    const isPrefixOnly = compared?.same === true && compared.cutShort;
    const comparisonFields = {
      same: compared?.same ?? null,
      // If the run was cut short, only its recorded prefix was compared.
      ...(isPrefixOnly && { cutShort: true, events: compared.events }),
      recordedBy,
      repeats,
      ...(compared?.same === false && compared),
      ...(changes && { changes: [...changes.software, ...changes.machine] }),
      nearby,
      moved: moved?.json,
    };
    const { verdicts } = outcome;
    out(
      jsonOutput({
        run,
        ...comparisonFields,
        confirmation: fix?.confirmation,
        ...record,
        verdicts,
        coverage,
      }),
    );
  } else if (fix !== undefined) out(`\n${fix.text}`);
  else if (passesNow && repeats && isInspected)
    out(`  ${paint.yellow('!')} one seed that passes proves little; ${record.commands.replay} tries others`);
  if (nearby !== undefined && !flags.json) out(`\n${nearbyText(nearby, failure, terminal)}`);
  if (moved !== undefined && !flags.json) out(`\n${moved.text}`);
  if (moved !== undefined) return hasVanished && moved.code === EXIT.valid ? EXIT.unknown : moved.code;
  if (fix !== undefined) return fix.code;
  if (nearby?.replay) return exitCode(false);
  const isInconclusive = !repeats || hasVanished || (passesNow && isInspected);
  return exitCode(isInconclusive ? together([outcome.valid, 'unknown']) : outcome.valid);
}

/** Throws a `UsageError` if a stored run of an earlier release differs today, since a debugger would then show another run. */
async function requireSameRun(run: string, { resolved, recorded, recordedBy }: OpenedRun): Promise<void> {
  if (recorded?.record === undefined || recordedBy === undefined) return;
  const performed = await performTest(resolved);
  const { same } = await compareRuns(recorded, performed.history, fingerprintOf(performed));
  if (!same) throw notRepeatedError(run, recordedBy, recorded);
}

/** Whether the current program is deterministic: a second run has the same fingerprint. */
async function isDeterministic(resolved: ResolvedSpec, outcome: Outcome): Promise<boolean> {
  return fingerprintOf(await performTest(resolved)) === outcome.fingerprint;
}

/** Handles `momus replay` for a real-time run, which cannot be replayed: starts a new run with the same spec, seed and faults. */
async function runAgain(
  resolved: ResolvedSpec,
  run: string,
  recorded: RecordedRun | undefined,
  flags: ReplayFlags,
  terminal: Terminal,
): Promise<number> {
  const flag = debuggerFlagIn(flags);
  if (flag !== undefined)
    throw new UsageError(
      `${flag}: time is real in the ${resolved.spec.world} world, so a debugger cannot stop it`,
    );
  if (flags.diagram !== undefined || flags.log)
    throw new UsageError(
      `${flags.log ? '--log' : '--diagram'}: needs a run in virtual time, because real-time runs do not record each message and step`,
    );
  const code = await runInDetail(resolved, { ...flags, runs: '1', report: true }, terminal);
  if (flags.json || recorded === undefined) return code;
  const previousVerdict = recorded.valid;
  const previousText =
    previousVerdict === undefined ? 'has no verdict' : `was ${VALIDITY[String(previousVerdict)]}`;
  const note = `the ${resolved.spec.world} world has real time and real randomness, so this is a new run of the same spec, not a replay`;
  terminal.out(`  ${terminal.paint.dim(`${note}; ${run} ${previousText}`)}`);
  if (recorded.record === undefined || resolved.kind === 'function') return code;
  const now = {
    spec: resolved.spec,
    programs: usedProgramsOf(resolved),
    files: usedFilesOf(resolved, undefined),
  };
  for (const change of changedCode(recorded.record, runEnvironmentOf(now)))
    terminal.out(`  ${terminal.paint.yellow('!')} ${change}`);
  return code;
}

const VALIDITY: Readonly<Record<string, string>> = { true: 'valid', false: 'invalid', unknown: 'unknown' };
