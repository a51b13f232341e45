import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Happening } from '../../../core/world/happening.ts';
import { readClock } from './clock-file.ts';
import { logLines } from './log-lines.ts';
import { packetsOf } from './packets.ts';

/**
 * Reads the events that a local run stored besides its history, unsorted: server logs, captured packets and resource
 * samples. `isCut` returns whether a link was cut at a given time.
 */
export function recordedHappenings(
  folder: string,
  nodes: readonly NodeId[],
  isCut: (from: NodeId, to: NodeId, time: number) => boolean,
): Happening[] {
  const began = readClock(folder);
  const logs = nodes.flatMap((node) => logLines(folder, node, began));
  if (began === undefined) return [...readSamples(folder), ...logs];
  const packets = packetsOf(join(folder, 'packets.pcap'), nodes, began).flatMap(
    ({ time, from, to, content }, i): Happening[] => {
      const message = i + 1;
      if (isCut(from, to, time)) return [{ time, what: 'sent', message, from, to, arrives: null, content }];
      return [
        { time, what: 'sent', message, from, to, arrives: time, content },
        { time, what: 'received', message, from, to, content },
      ];
    },
  );
  return [...readSamples(folder), ...logs, ...packets];
}

/** Reads the per-second samples of CPU time, memory and leadership. */
function readSamples(folder: string): Happening[] {
  return readJsonLines(join(folder, 'samples.jsonl')).map((line): Happening => {
    const { time, node, cpu, memory, leads } = line as Sample;
    const usage = { 'CPU used': `${cpu.toFixed(1)} s`, memory: `${Math.round(memory / 2 ** 20)} MB` };
    const changed = leads === undefined ? usage : { ...usage, leads };
    return { time, what: 'state', node, changed };
  });
}

interface Sample {
  readonly time: number;
  readonly node: NodeId;
  readonly cpu: number;
  readonly memory: number;
  readonly leads?: boolean;
}

function readJsonLines(file: string): unknown[] {
  try {
    return readFileSync(file, 'utf8')
      .split('\n')
      .filter((line) => line.endsWith('}'))
      .map((line) => JSON.parse(line));
  } catch {
    return [];
  }
}
