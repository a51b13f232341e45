import { internals } from './internals.ts';
import { memoize } from './memoize.ts';
import type { Source } from './scripts.ts';

/** Replacements in the source text of a module of Node's library. */
type Changes = readonly (readonly [from: string, to: string])[];

/** Makes TLS always use `JSStreamSocket`, which works on any stream. Otherwise it would expect a native stream. */
const TLS: Changes = [
  [
    'socket instanceof net.Socket && socket._handle',
    'socket instanceof net.Socket && socket._handle && socket._handle.isStreamBase',
  ],
  ['new TLSSocket(options.socket', 'new TLSSocket(options.socket ??= net.connect(options)'],
];

/**
 * Like a kernel, rejects writes after a shutdown and drops writes after the peer has closed. TLS and HTTP/2 send a
 * final message in both situations.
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

/** Makes an HTTP/2 session wait until its socket is connected, as it does for a native socket. */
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
 * Code that resolves TypeScript imports. `LOADERS` makes the module loaders treat TypeScript as JavaScript, which is
 * compiled when it reaches the engine. `modules/module-files.ts` adds `meantFile` and the other helpers to
 * `internalBinding('fs')`.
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
 * Optional patches that speed up the loaders, by doing once per thread what some versions repeat per process. Node 20
 * alone reads modules asynchronously; here it reads them synchronously, one event loop iteration later.
 */
const SPEEDUPS: Readonly<Record<string, Changes>> = {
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

/**
 * Module loaders read files in no virtual time, since the number of reads depends on the project's location and its
 * installed packages.
 */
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

/**
 * A module up to this length may lack the text to replace. In newer versions, one of the two TLS modules only
 * re-exports the other.
 */
const MAX_STUB_LENGTH = 3_000;

/**
 * Returns the patched source of a library module, with the parameters that Node's C++ passes to it. Cached per thread,
 * since every process loads about a hundred modules.
 */
export const libraryScript = memoize((id): Source => {
  let text = internals().sources[id];
  if (text === undefined) throw new Error(`Node ${process.version} has no module ${id}`);
  for (const [from, to] of CHANGES[id] ?? []) {
    if (text.includes(from)) text = text.replace(from, to);
    else if (text.length > MAX_STUB_LENGTH)
      throw new Error(`node:${id} of Node ${process.version} has changed: ${from}`);
  }
  for (const [from, to] of SPEEDUPS[id] ?? []) text = text.replace(from, to);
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
