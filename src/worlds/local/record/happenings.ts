import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Happening } from '../../../core/world/happening.ts';
import { readClock } from './clock-file.ts';
import { logLines } from './log-lines.ts';
import { packetsOf } from './packets.ts';

/**
 * Events that a run on this machine has left in its folder besides its history: logs of servers, packets where they were kept, and the resources that nodes
 * used. In no order. `isCut`: whether the network let nothing through from one node to another at that time.
 */
export function recordedHappenings(
  folder: string,
  nodes: readonly NodeId[],
  isCut: (from: NodeId, to: NodeId, time: number) => boolean,
): Happening[] {
  const began = readClock(folder);
  if (began === undefined) return samples(folder);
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
  return [...samples(folder), ...nodes.flatMap((node) => logLines(folder, node, began)), ...packets];
}

/** CPU, memory and who led, as they were sampled each second. */
function samples(folder: string): Happening[] {
  return linesOf(join(folder, 'samples.jsonl')).map((line): Happening => {
    const { time, node, cpu, memory, leads } = line as Sample;
    const used = { 'CPU used': `${cpu.toFixed(1)} s`, memory: `${Math.round(memory / 2 ** 20)} MB` };
    const changed = leads === undefined ? used : { ...used, leads };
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

function linesOf(file: string): unknown[] {
  try {
    return readFileSync(file, 'utf8')
      .split('\n')
      .filter((line) => line.endsWith('}'))
      .map((line) => JSON.parse(line));
  } catch {
    return [];
  }
}
