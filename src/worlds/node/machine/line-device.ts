import { JsonLines } from '../../../core/text/json-lines.ts';
import type { Device } from '../files/inode.ts';

/** Creates the device to which simulated programs write JSON lines for their test. */
export function lineDevice(onLine: (line: string) => void): Device {
  const lines = new JsonLines();
  return {
    read: () => 0,
    write: (bytes) => lines.add(bytes).forEach(onLine),
    close: () => lines.end().forEach(onLine),
  };
}
