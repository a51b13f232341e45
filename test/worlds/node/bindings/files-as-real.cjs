// Prints what a program sees of files in many situations. Simulated and real machines must print the same.
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { once } = require('node:events');
const { pipeline } = require('node:stream/promises');
const { setTimeout: sleep } = require('node:timers/promises');

/** An error as programs look at it, but for what is there by chance. */
const shown = (error) =>
  JSON.stringify({ message: error.message, ...error })
    .replaceAll(os.tmpdir(), 'TMP')
    .replace(/nope\/x\w{6}/g, 'nope/xXXXXXX');

/** Notes the answer of each call, or its error. */
function tell(log, ...calls) {
  for (const call of calls) {
    try {
      log.push(call());
    } catch (error) {
      log.push(shown(error));
    }
  }
}

const MISSING = {
  access: ['nope'],
  chmod: ['nope', 0o600],
  copyFile: ['nope', 'x'],
  link: ['nope', 'x'],
  lstat: ['nope'],
  lutimes: ['nope', 1, 1],
  mkdir: ['nope/x'],
  mkdtemp: ['nope/x'],
  open: ['nope', 'r'],
  opendir: ['nope'],
  readFile: ['nope'],
  readdir: ['nope'],
  readlink: ['nope'],
  realpath: ['nope'],
  rename: ['nope', 'x'],
  rm: ['nope'],
  rmdir: ['nope'],
  stat: ['nope'],
  statfs: ['nope'],
  symlink: ['x', 'nope/x'],
  truncate: ['nope', 1],
  unlink: ['nope'],
  utimes: ['nope', 1, 1],
  writeFile: ['nope/x', 'text'],
};

const situations = {
  async 'nothing there: synchronous'(log) {
    for (const [name, args] of Object.entries(MISSING)) tell(log, () => fs[`${name}Sync`](...args));
  },
  async 'nothing there: callbacks'(log) {
    for (const [name, args] of Object.entries(MISSING))
      await new Promise((resolve) => {
        fs[name](...args, (error) => resolve(log.push(shown(error))));
      });
  },
  async 'nothing there: promises'(log) {
    for (const [name, args] of Object.entries(MISSING))
      await fs.promises[name](...args).catch((error) => log.push(shown(error)));
  },
  async 'wrong kind of thing'(log) {
    fs.mkdirSync('folder/in', { recursive: true });
    fs.writeFileSync('file', 'text');
    tell(
      log,
      () => fs.readFileSync('folder'),
      () => fs.readFileSync('folder', 'utf8'),
      () => fs.writeFileSync('folder', 'x'),
      () => fs.readdirSync('file'),
      () => fs.rmdirSync('file'),
      () => fs.rmdirSync('folder'),
      () => fs.unlinkSync('file/x'),
      () => fs.mkdirSync('file'),
      () => fs.mkdirSync('file/x/y', { recursive: true }),
      () => fs.mkdirSync('file', { recursive: true }),
      () => fs.renameSync('folder', 'folder/in/x'),
      () => fs.renameSync('file', 'folder'),
      () => fs.rmSync('folder'),
      () => fs.copyFileSync('folder', 'x'),
      () => fs.copyFileSync('file', 'folder'),
      () => fs.copyFileSync('file', 'file2', fs.constants.COPYFILE_EXCL),
      () => fs.copyFileSync('file', 'file2', fs.constants.COPYFILE_EXCL),
      () => fs.readlinkSync('file'),
      () => fs.openSync('file', 'wx'),
      () => fs.closeSync(5000),
      () => fs.writeSync(fs.openSync('file', 'r'), 'x'),
      () => fs.ftruncateSync(fs.openSync('file', 'r'), 1),
      () => fs.mkdirSync('a/b/../c', { recursive: true }),
      () => fs.mkdirSync('a/b', { recursive: true }),
      () => process.chdir('file'),
    );
  },
  async 'copies of whole trees'(log) {
    fs.mkdirSync('from/in', { recursive: true });
    fs.writeFileSync('from/in/file', 'text');
    fs.symlinkSync('in/file', 'from/link');
    fs.cpSync('from', 'to/deep', { recursive: true });
    await fs.promises.cp('from', 'other', { recursive: true, verbatimSymlinks: true });
    tell(
      log,
      () => fs.readdirSync('to', { recursive: true }),
      () => fs.readFileSync('other/link', 'utf8'),
      () => path.basename(fs.readlinkSync('to/deep/link')),
      () => fs.readlinkSync('other/link'),
      () => fs.cpSync('from', 'from/in/x', { recursive: true }),
      () => fs.cpSync('from', 'x'),
      () => fs.cpSync('from/in/file', 'other'),
      () => fs.cpSync('from/in/file', 'from/in/file'),
    );
    try {
      fs.cpSync('from', 'from/in/file', { recursive: true });
    } catch ({ code }) {
      // Early releases of Node 24 swap the two paths in the message.
      log.push(code);
    }
    fs.rmSync('from', { recursive: true });
    await fs.promises.rm('to', { recursive: true });
    log.push(fs.readdirSync('.'));
  },
  async 'positions and pieces'(log) {
    const file = await fs.promises.open('file', 'w+');
    log.push((await file.write('0123456789')).bytesWritten);
    await file.write('ab', 2);
    await file.writev([Buffer.from('x'), Buffer.from('yz')], 5);
    const parts = [Buffer.alloc(3), Buffer.alloc(20)];
    const { bytesRead } = await file.readv(parts, 1);
    log.push(bytesRead, parts[0].toString(), parts[1].toString('latin1', 0, 6));
    log.push((await file.read(Buffer.alloc(4), 0, 4)).bytesRead);
    await file.truncate(4);
    await file.appendFile('end');
    log.push((await file.stat()).size);
    await file.close();
    await file.sync().catch((error) => log.push(error.code));
    log.push(fs.readFileSync('file', 'latin1'));
  },
  async streams(log) {
    const text = 'line\n'.repeat(50_000);
    const out = fs.createWriteStream('file');
    out.write(text);
    out.end('the end');
    await once(out, 'close');
    await pipeline(fs.createReadStream('file', { start: 3 }), fs.createWriteStream('copy', { flags: 'a' }));
    log.push(out.bytesWritten, fs.statSync('copy').size, fs.readFileSync('copy', 'utf8').slice(-9));
    const missing = fs.createReadStream('nope');
    const [error] = await once(missing, 'error').catch((e) => [e]);
    log.push(error.code);
  },
  async 'links and times'(log) {
    fs.writeFileSync('file', 'text');
    fs.linkSync('file', 'hard');
    fs.symlinkSync('file', 'soft');
    fs.symlinkSync('loop', 'loop');
    fs.utimesSync('soft', 12.5, 100.25);
    const { nlink, size, atimeMs, mtimeMs, blksize, blocks } = fs.statSync('hard');
    log.push(nlink, size, atimeMs, mtimeMs, blksize, blocks);
    const big = fs.statSync('hard', { bigint: true });
    log.push(String(big.mtimeNs), typeof big.ino, fs.lstatSync('soft').isSymbolicLink());
    tell(
      log,
      () => fs.readFileSync('loop'),
      () => path.basename(fs.realpathSync('soft')),
      () => path.basename(fs.realpathSync.native('soft')),
      () => fs.statSync('nope', { throwIfNoEntry: false }),
      () => fs.statSync('file/x', { throwIfNoEntry: false }),
      () => fs.readdirSync('.', { withFileTypes: true }).map((entry) => [entry.name, entry.isFile()]),
    );
  },
  async 'an open directory'(log) {
    for (const name of ['b', 'a', 'c']) fs.writeFileSync(name, '');
    const seen = [];
    for await (const entry of await fs.promises.opendir('.')) seen.push(entry.name);
    const dir = fs.opendirSync('.', { bufferSize: 1 });
    for (let entry = dir.readSync(); entry !== null; entry = dir.readSync()) seen.push(entry.name);
    dir.closeSync();
    log.push(seen.sort());
  },
  async 'watched files'(log) {
    fs.writeFileSync('file', 'text');
    const events = new Set();
    const watchers = [
      fs.watch('.', (event, name) => events.add(`folder: ${event} ${name}`)),
      fs.watch('file', (event, name) => events.add(`file: ${event} ${name}`)),
    ];
    await sleep(20);
    fs.appendFileSync('file', 'more');
    fs.writeFileSync('new', 'text');
    fs.renameSync('new', 'old');
    await sleep(50);
    for (const watcher of watchers) watcher.close();
    fs.unlinkSync('old');
    await sleep(20);
    log.push([...events].sort());
    fs.mkdirSync('gone/in', { recursive: true });
    // Who hears it first depends on who still has the folder open.
    const last = { gone: [], 'gone/in': [] };
    const tellLast = (what) => fs.watch(what, (event, name) => last[what].push([event, name]));
    const both = ['gone', 'gone/in'].map(tellLast);
    fs.rmSync('gone', { recursive: true });
    await sleep(20);
    for (const watcher of both) watcher.close();
    log.push(last);
    const changed = new Promise((resolve) => {
      fs.watchFile('file', { interval: 20 }, (now, before) => resolve([now.size, before.size]));
    });
    await sleep(60);
    fs.appendFileSync('file', '!');
    log.push(await changed);
    fs.unwatchFile('file');
  },
};

async function main() {
  const seen = {};
  for (const [situation, act] of Object.entries(situations)) {
    process.chdir(fs.mkdtempSync(path.join(os.tmpdir(), 'momus-as-real-')));
    const folder = process.cwd();
    const log = [];
    await act(log);
    // Some errors name what is by chance.
    seen[situation] = JSON.parse(JSON.stringify(log).replaceAll(path.basename(folder), 'FOLDER'));
    process.chdir(os.tmpdir());
    fs.rmSync(folder, { recursive: true });
  }
  console.log(JSON.stringify(seen));
}
main();
