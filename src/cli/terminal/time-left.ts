/** Formats a rough duration for progress lines: `40 s`, `3 min`. `time` is in ms. */
export function formatRoughDuration(time: number): string {
  const seconds = Math.ceil(time / 1_000);
  return seconds < 100 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}
