import type { Nanos } from '../../core/world/nanos.ts';
import type { Scene } from './scene.ts';

/** Maps a time in a scene to an x coordinate. */
export type TimeAxis = (time: Nanos) => number;

/**
 * An axis that compresses idle time. The distance between two successive events is proportional to the cube root of
 * the time between them, so that a message's milliseconds remain visible next to a partition's seconds.
 */
export function timeAxis({ begin, end, operations, messages }: Scene, left: number, right: number): TimeAxis {
  const moments = [
    begin,
    end,
    ...operations.flatMap((row) => [row.start, row.end ?? end]),
    ...messages.flatMap(({ time, arrives }) => [time, arrives ?? time]),
  ];
  const times = [...new Set(moments)].filter((t) => t >= begin && t <= end).sort((a, b) => a - b);
  const positions = [0];
  for (let i = 1; i < times.length; i++)
    positions.push(positions[i - 1]! + Math.cbrt(times[i]! - times[i - 1]!));
  const scale = (right - left) / (positions.at(-1)! || 1);
  return (time) => {
    let i = 0;
    while (i < times.length - 2 && times[i + 1]! <= time) i++;
    const [t0, t1 = t0!] = [times[i]!, times[i + 1]];
    const [x0, x1 = x0!] = [positions[i]!, positions[i + 1]];
    const fraction = t1 === t0 ? 0 : (time - t0) / (t1 - t0);
    return left + scale * (x0 + Math.min(1.2, Math.max(0, fraction)) * (x1 - x0));
  };
}
