import { SERIAL_CHECKER } from '../../checkers/serial/serial.ts';
import { counted, grouped } from '../core/text/counts.ts';
import { formatDuration, type Nanos, SECOND } from '../core/world/nanos.ts';
import { isSimulated, type WorldKind } from '../core/world/world.ts';
import { inevitableText } from './inevitable.ts';
import { formatJudgement } from './judgement.ts';
import { wrap } from './layout.ts';
import type { RunRecord } from './record/record.ts';
import { serversText } from './servers.ts';
import type { Style } from './style.ts';
import { trailText } from './trail/trail-text.ts';

/** The human-readable report of one run: the violation, whether the system model permits it, and the explanation. */
export function formatRunVerdicts(record: RunRecord, style: Style): string {
  return formatJudgement(record, style, record.valid === false ? blame(record) : undefined);
}

/**
 * Says whether the violation lies within the system model, and so is the system's own fault. Undefined for function
 * tests, which have no model.
 */
function blame({ beyond, model, spec }: RunRecord): string | undefined {
  if (model === undefined) return undefined;
  return beyond.length === 0
    ? `violated within its model (${model})`
    : `violated beyond its model: ${spec.system} does not assume ${beyond.join(', ')}`;
}

/** Formats the statistics of a run in one line. */
function statisticsLine({ model, counts, fingerprint, spec }: RunRecord): string {
  const { operations = 0, ok = 0, fail = 0, info = 0, faults = 0, nanos = 0 } = counts;
  const fingerprintPart = fingerprint === undefined ? '' : ` · fingerprint ${fingerprint}`;
  if (model === undefined && operations === 0)
    return `${seconds(nanos)}${isSimulated(spec.world as WorldKind) ? ' of virtual time' : ''} · ${counted(faults, 'fault')}${fingerprintPart}`;
  const total = counted(operations, 'operation');
  const messagePart = !counts.messages ? '' : ` · ${messageCost(counts.messages, operations)}`;
  const outcomes = `${grouped(ok)} ok, ${grouped(fail)} failed, ${grouped(info)} unknown`;
  return `${total}: ${outcomes} · ${counted(faults, 'fault')}${messagePart}${fingerprintPart}`;
}

/** The faults that swarm testing chose for this seed, or undefined without swarm testing. */
function drawnBySwarm({ spec: { nemeses, script }, injected }: RunRecord): string | undefined {
  const isSwarm =
    script === undefined && Array.isArray(nemeses) && nemeses.some(({ name }) => name === 'swarm');
  const kinds = Object.entries(injected).map(([kind, times]) => `${grouped(times)} ${kind}`);
  return isSwarm && kinds.length > 0 ? `swarm chose ${kinds.join(', ')}` : undefined;
}

/** The number of messages between nodes, in total and per operation, as a measure of an algorithm's cost. */
function messageCost(messages: number, operations: number): string {
  const perOperation = operations === 0 ? '' : `, ${(messages / operations).toFixed(1)} per operation`;
  return `${counted(messages, 'message')}${perOperation}`;
}

/** Says where a run ended early at its first violation; undefined if it ran to completion. */
function earlyEnd({ endedBy, model }: RunRecord): string | undefined {
  if (endedBy === undefined) return undefined;
  const { checker, event, time, timeLimit } = endedBy;
  // A function test normally finishes long before its time limit, so the limit is not worth mentioning.
  const ofTimeLimit = model !== undefined && timeLimit > time ? ` of ${formatDuration(timeLimit)}` : '';
  return `ended at ${seconds(time)}${ofTimeLimit}, event ${grouped(event)}, when the checker "${checker}" found a violation`;
}

/** A label and the path or command that it introduces. */
export type Pointer = readonly [name: string, what: string];

/** Pointers to the stored run, its HTML report, and the commands that investigate and replay it. */
export function pointers({ folder, report, commands, why, findings }: RunRecord): Pointer[] {
  const calls = findings.some(({ checker }) => checker === SERIAL_CHECKER) ? commands.calls : undefined;
  return [
    ...(folder === undefined ? [] : [['kept in', folder] satisfies Pointer]),
    ...(report === undefined ? [] : [['report', report] satisfies Pointer]),
    ...(commands.why === undefined || why !== undefined ? [] : [['why', commands.why] satisfies Pointer]),
    ...(calls === undefined ? [] : [['all calls', calls] satisfies Pointer]),
    ['replay', commands.replay],
  ];
}

/** The full report of a run: verdict, statistics and pointers. */
export function formatFullReport(record: RunRecord, style: Style): string {
  const pointerLines = pointers(record).map(([name, what]) => `  ${style.paint.dim(name)}  ${what}`);
  const cause = record.why === undefined ? [] : [inevitableText(record.why, style), ''];
  const trail = record.trail === undefined ? [] : [trailText(record.trail, style), ''];
  return [
    formatRunVerdicts(record, style),
    '',
    ...trail,
    ...cause,
    runFacts(record, style),
    ...pointerLines,
  ].join('\n');
}

/** The statistics of a run, and where it ended if it ended early. */
export function runFacts(record: RunRecord, { paint, width }: Style): string {
  const facts = [
    serversText([record.servers]),
    statisticsLine(record),
    drawnBySwarm(record),
    earlyEnd(record),
  ];
  const presentFacts = facts.filter((fact) => fact !== undefined);
  return paint.dim(presentFacts.map((fact) => wrap(fact, width, '  ')).join('\n'));
}

function seconds(time: Nanos): string {
  return `${(time / SECOND).toFixed(2)}s`;
}
