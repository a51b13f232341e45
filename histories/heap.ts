import { getHeapStatistics } from 'node:v8';

/** The fraction of the heap that a history may use. Checking the history needs at least as much memory again. */
const MAX_HEAP_FRACTION = 0.4;

/** Whether the heap has reached the limit for reading a history. */
export function heapIsFull(): boolean {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  return used > MAX_HEAP_FRACTION * limit;
}
