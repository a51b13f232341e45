/** Guesses the level of a server's log entry from its text. Most servers write their whole log to stderr, so the stream does not show it. */
export function logLevelOf(text: string): 'error' | 'log' {
  return /\b(ERROR|FATAL|PANIC|panic|fatal|Traceback)\b/.test(text) ? 'error' : 'log';
}
