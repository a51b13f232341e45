// Recognizes the calls with which a suite deletes its data between tests.

const SQL =
  /^(truncate\b|drop\s+(table|schema|database)\b|delete\s+from\s+\S+(\s+where\s+(1\s*=\s*1|true))?\s*;?$)/i;
const REDIS = /^flush(all|db)\b/i;
const MONGODB = /^(dropDatabase\b|\S+\.drop\b|\S+\.delete .*"q":\{\})/;

/** The route of an endpoint that exists only for tests. */
const RESET_ROUTE =
  /(?<![a-z])(reset|clean|truncate|seed|fixture|test)(s|ing|up|all|db|data|database)?(?![a-z])/i;

/** Whether a call empties a table or a database. `text` may have several statements. */
export function clears(text: string): boolean {
  return text
    .split(/;\s+/)
    .some((statement) => [SQL, REDIS, MONGODB].some((one) => one.test(statement.trim())));
}

/** Whether a request resets the data for the next test, and so is not under test. `texts` are those of its calls. */
export function isResetRequest(route: string, texts: readonly string[]): boolean {
  return RESET_ROUTE.test(route.replace(/(?<=[a-z])(?=[A-Z])/g, '-')) && texts.some(clears);
}
