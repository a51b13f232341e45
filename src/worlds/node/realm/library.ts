import { internals } from './internals.ts';
import { memoize } from './memoize.ts';
import type { Source } from './scripts.ts';

/** Replacements in the source text of a module of Node's library. */
type Changes = readonly (readonly [from: string, to: string])[];

/** Makes TLS use `JSStreamSocket` always, which works on any stream. Otherwise it wants a native one. */
const TLS: Changes = [
  [
    'socket instanceof net.Socket && socket._handle',
    'socket instanceof net.Socket && socket._handle && socket._handle.isStreamBase',
  ],
  ['new TLSSocket(options.socket', 'new TLSSocket(options.socket ??= net.connect(options)'],
];

/**
 * Refuses writes to a stream whose writing end is shut down, and drops those whose other end has closed, as a kernel does: TLS and HTTP/2
 * send a last message there, too.
 */
const LAST_WRITE: Changes = [
  ['doWrite(req, bufs) {', '$& if (this[kCurrentShutdownRequest] !== null) return uv.UV_EPIPE;'],
  [
    'let pending = bufs.length;',
    `if (this.stream.readableEnded && !this.stream.allowHalfOpen) {
      this[kCurrentWriteRequest] = req;
      setImmediate(() => this.finishWrite(handle, 0));
      return 0;
    }
    $&`,
  ],
];

/** Lets an HTTP/2 session wait until its socket is connected, as it waits for a native one. */
const SESSION: Changes = [
  [
    'socket = new JSStreamSocket(socket);',
    `const { connecting } = socket;
    $&
    socket.connecting = connecting;
    if (connecting)
      socket.stream.once('connect', () => {
        socket.connecting = false;
        socket.emit('connect');
      });`,
  ],
];

/**
 * Lets the module loaders take TypeScript for JavaScript; it is compiled when the engine gets it. `meantFile` and the like are
 * added to `internalBinding('fs')` by `modules/module-files.ts`.
 */
const MEANT = "specifier = internalBinding('fs').meantFile";
const LOADERS: Readonly<Record<string, Changes>> = {
  'internal/modules/esm/get_format': [
    [
      'const ext = extname(url);',
      "const ext = internalBinding('fs').javascriptExtension(url, extname(url));",
    ],
  ],
  'internal/modules/run_main': [
    [
      "StringPrototypeEndsWith(mainPath, '.mjs')",
      "internalBinding('fs').javascriptExtension(mainPath, /\\.\\w+$/.exec(mainPath)?.[0] ?? '') === '.mjs'",
    ],
  ],
  'internal/modules/helpers': [
    ['fs.realpathSync(requestPath, {', "internalBinding('fs').realModulePath(requestPath, {"],
  ],
  'internal/modules/esm/resolve': [
    [
      'function moduleResolve(specifier, base, conditions, preserveSymlinks) {',
      `$& ${MEANT}(specifier, base) ?? specifier;`,
    ],
  ],
  'internal/modules/cjs/loader': [
    [
      'Module._resolveFilename = function(request, parent, isMain, options) {',
      `$& ${MEANT.replace('specifier', 'request')}(request, parent?.filename) ?? request;`,
    ],
  ],
};

/**
 * Speeds up loaders: work that some versions repeat for each process is done once in a thread. Node 20 alone reads modules
 * asynchronously; here it reads them synchronously, one turn of the event loop later.
 */
const QUICKER: Readonly<Record<string, Changes>> = {
  'internal/modules/esm/translators': [
    ["require('internal/deps/cjs-module-lexer/lexer').parse", "internalBinding('fs').exportedNames"],
  ],
  'internal/modules/esm/load': [
    ['await readFileAsync(url)', "(await internalBinding('fs').nextTurn(), readFileSync(url))"],
  ],
  'internal/modules/esm/resolve': [
    ['fs.realpathSync(path, {', "internalBinding('fs').realModulePath(path, {"],
    ['= realpathSync(path, {', "= internalBinding('fs').realModulePath(path, {"],
  ],
};

/** Module loaders read files in no time, since the number of files depends on where the project lies and what is installed. */
const READS_MODULES = /^internal\/(modules|source_map)\//;
const REQUIRES_FS = /\brequire\('fs'\)/;
const LOADERS_FILES = "internalBinding('fs').forLoaders(require('fs'))";

const CHANGES: Readonly<Record<string, Changes>> = {
  _tls_wrap: TLS,
  'internal/tls/wrap': TLS,
  'internal/js_stream_socket': LAST_WRITE,
  'internal/http2/core': SESSION,
  ...LOADERS,
};

/** Longest module that may lack the text to be replaced: in newer versions one of TLS's two modules only exports the other. */
const SHORT = 3_000;

/** Source of a module of Node's library, with the parameters that Node's C++ gives it. Made once in each thread, since every process needs a hundred. */
export const libraryScript = memoize((id): Source => {
  let text = internals().sources[id];
  if (text === undefined) throw new Error(`Node ${process.version} has no module ${id}`);
  for (const [from, to] of CHANGES[id] ?? []) {
    if (text.includes(from)) text = text.replace(from, to);
    else if (text.length > SHORT)
      throw new Error(`node:${id} of Node ${process.version} has changed: ${from}`);
  }
  for (const [from, to] of QUICKER[id] ?? []) text = text.replace(from, to);
  if (READS_MODULES.test(id)) text = text.replace(REQUIRES_FS, LOADERS_FILES);
  return { text, parameters: parametersOf(id), filename: `node:${id}` };
});

function parametersOf(id: string): string {
  if (id === 'internal/bootstrap/realm') return 'process, getLinkedBinding, getInternalBinding, primordials';
  if (id.startsWith('internal/per_context/'))
    return 'exports, primordials, privateSymbols, perIsolateSymbols';
  if (id.startsWith('internal/main/') || id.startsWith('internal/bootstrap/'))
    return 'process, require, internalBinding, primordials';
  return 'exports, require, module, process, internalBinding, primordials';
}
