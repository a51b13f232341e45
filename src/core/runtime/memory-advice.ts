import { getHeapStatistics } from 'node:v8';

/** Returns advice for a run that ran out of memory. */
export function memoryAdvice(): string {
  return `give node more than ${heapLimitMb()} MB: NODE_OPTIONS=--max-old-space-size=${4 * heapLimitMb()}`;
}

export function heapLimitMb(): number {
  return Math.floor(getHeapStatistics().heap_size_limit / 2 ** 20);
}
