import { stretched } from '../../core/watchdog/deadline.ts';

/** The result of a promise; rejects with an `Error` of `complaint` if it takes longer than so many milliseconds on a free machine. */
export async function within<T>(
  milliseconds: number,
  promise: Promise<T>,
  complaint: () => string,
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(complaint())), stretched(milliseconds));
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}
