/** The library module that implements `fetch`. */
export const UNDICI = 'internal/deps/undici/undici';

/** The name of a registered symbol. If `process` has a function under it when undici loads, that function may replace undici's `fetch`. */
export const FETCH_HOOK = 'momus.fetch';

/** Each internal of undici that the hook receives, with the expression that loads it from the bundle. */
const INTERNALS: Readonly<Record<string, string>> = {
  Agent: 'require_agent()',
  Client: 'require_client()',
  buildConnector: 'require_connect()',
  fromInnerResponse: 'require_response().fromInnerResponse',
  makeResponse: 'require_response().makeResponse',
  appendFetchMetadata: 'require_util2().appendFetchMetadata',
  requestBadPort: 'require_util2().requestBadPort',
  getGlobalDispatcher: 'require_global2().getGlobalDispatcher',
  getGlobalOrigin: 'require_global().getGlobalOrigin',
};

const DEFINES_FETCH = 'var fetchImpl = require_fetch().fetch;';
const CONSUMES_BODY = 'if (bodyUnusable(object)) {';

/** Lets `json()`, `text()` and the like read a `ResponseBody` without a stream. Since undici 7, `object` is the response's state. */
const READS_DIRECTLY =
  "const { body } = typeof kState === 'symbol' ? object[kState] : object; if (body?.isUntouched) return body.readAll().then(convertBytesToJSValue);";

/** Adds the hook to undici's source, and keeps its line numbers. An unknown layout is left alone, so that `fetch` has no fast path. */
export function withFetchHook(text: string): string {
  const loaders = Object.values(INTERNALS).map((expression) => `var ${expression.split('(')[0]} =`);
  if (![DEFINES_FETCH, CONSUMES_BODY, ...loaders].every((part) => text.includes(part))) return text;
  const fields = Object.entries(INTERNALS).map(([name, expression]) => `${name}: ${expression}`);
  const internals = `{ fetch: fetchImpl, ${fields.join(', ')} }`;
  return text
    .replace(CONSUMES_BODY, `${READS_DIRECTLY} $&`)
    .replace(
      DEFINES_FETCH,
      `$& fetchImpl = process[Symbol.for('${FETCH_HOOK}')]?.(${internals}) ?? fetchImpl;`,
    );
}
