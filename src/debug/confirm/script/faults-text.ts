import type { History } from '../../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../../histories/op.ts';
import { HEAL } from '../../../core/controller/interpreter.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { cutLinks } from '../../../core/faults/grudge.ts';
import type { ScriptedFault } from '../../../core/spec/script.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import { throwUnscriptable } from './unscriptable.ts';

/** Specific explanations for fault kinds that a standalone script cannot inject. */
const REASONS: Readonly<Record<string, string>> = {
  'disk/lose-unsynced': 'a power loss discards unsynced writes, which a plain script cannot do',
};

/**
 * Generates the source of a script's `faults` function. Each fault waits until as many operations have started or
 * completed as in the original run, and then for the same delay. `servers` are the hosts behind the script's proxy.
 */
export function faultsText(
  faults: readonly ScriptedFault[],
  began: Nanos,
  history: History,
  servers: readonly NodeId[],
): string {
  const lines: string[] = [];
  const dead = new Set<NodeId>();
  const paused = new Set<NodeId>();
  const clockOffsets = new Map<NodeId, Nanos>();
  let isCut = false;
  let since = began;
  const waitUntil = (time: Nanos) => {
    const { at, count, hasBegun } = lastOperation(history, time);
    if (at > since) {
      const countExpression = hasBegun ? 'ops.length' : 'ops.filter(({ end }) => end).length';
      lines.push(`while (${countExpression} < ${count}) await sleep(1);`);
      since = at;
    }
    const ms = Math.round((time - since) / MILLISECOND);
    if (ms > 0) lines.push(`await sleep(${ms});`);
    since = time;
  };
  const end = healTime(history, faults.at(-1)?.at ?? began);
  for (const fault of faults) {
    waitUntil(fault.at);
    switch (fault.kind) {
      case 'process/kill':
        dead.add(fault.node);
        lines.push(`host('${fault.node}').kill();`);
        break;
      case 'process/start':
        if (dead.delete(fault.node)) lines.push(`await host('${fault.node}').restart();`);
        break;
      case 'process/pause':
        paused.add(fault.node);
        lines.push(`host('${fault.node}').pause();`);
        break;
      case 'process/resume':
        if (paused.delete(fault.node)) lines.push(`host('${fault.node}').resume();`);
        break;
      case 'clock/step':
        clockOffsets.set(fault.node, (clockOffsets.get(fault.node) ?? 0) + fault.by);
        lines.push(
          `host('${fault.node}').setClock(${Math.round(clockOffsets.get(fault.node)! / MILLISECOND)});`,
        );
        break;
      case 'clock/reset':
        if (clockOffsets.delete(fault.node)) lines.push(`host('${fault.node}').setClock(0);`);
        break;
      case 'network/reset':
        lines.push('network.reset();');
        break;
      case 'network/cut': {
        const links = cutLinks(fault.grudge);
        const directions = [
          ...(links.some(([, to]) => servers.includes(to)) ? ["'requests'"] : []),
          ...(links.some(([from]) => servers.includes(from)) ? ["'answers'"] : []),
        ];
        if (directions.length === 0) break;
        isCut = true;
        lines.push(`network.cut(${directions.join(', ')});`);
        break;
      }
      case 'network/heal':
        if (isCut) lines.push('network.heal();');
        isCut = false;
        break;
      default:
        throwUnscriptable(
          REASONS[fault.kind] ?? `it needs ${fault.kind}, which a short script cannot inject`,
        );
    }
  }
  const rest = Math.round((end - since) / MILLISECOND);
  if (rest > 0) lines.push(`await sleep(${rest});`);
  for (const node of paused) lines.push(`host('${node}').resume();`);
  if (isCut) lines.push('network.heal();');
  for (const node of dead) lines.push(`await host('${node}').restart();`);
  for (const node of clockOffsets.keys()) lines.push(`host('${node}').setClock(0);`);
  return `async function faults() {\n${lines.map((line) => `  ${line}`).join('\n')}\n}`;
}

/** The last invocation or completion up to `until`, and the number of events of that type so far. */
function lastOperation(history: History, until: Nanos) {
  let last = { at: 0, count: 0, hasBegun: true };
  const counts = { begun: 0, ended: 0 };
  for (let i = 0; i < history.length && history.time[i]! <= until; i++) {
    if (history.process[i] === NEMESIS) continue;
    const hasBegun = history.type[i] === INVOKE;
    const count = hasBegun ? ++counts.begun : ++counts.ended;
    last = { at: history.time[i]!, count, hasBegun };
  }
  return last;
}

/** The time of the first heal at or after `after`, or `after` if there is none. */
function healTime(history: History, after: Nanos): Nanos {
  for (let i = 0; i < history.length; i++)
    if (history.time[i]! >= after && history.process[i] === NEMESIS && history.fName(i) === HEAL)
      return history.time[i]!;
  return after;
}
