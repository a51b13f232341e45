// Timers, immediates and microtasks: their order, and what keeps a process alive.
const { readFile } = require('node:fs');
const timers = require('node:timers/promises');
const { show, errorOf } = require('./situations.cjs');

const { setTimeout: sleep } = timers;
const afterInput = () => new Promise((resolve) => readFile(__filename, resolve));

show({
  async 'one round after input'(log) {
    await new Promise((resolve) => {
      readFile(__filename, () => {
        setTimeout(() => log.push('timeout'), 0);
        setImmediate(() => log.push('immediate'));
        setImmediate(() => setTimeout(resolve, 5));
        queueMicrotask(() => log.push('microtask'));
        Promise.resolve().then(() => log.push('promise'));
        process.nextTick(() => log.push('tick'));
        log.push('now');
      });
    });
  },
  async 'ticks and microtasks that make others'(log) {
    await afterInput();
    setImmediate(() => log.push('immediate'));
    process.nextTick(() => {
      log.push('tick 1');
      Promise.resolve().then(() => {
        log.push('promise in a tick');
        process.nextTick(() => log.push('tick in a promise'));
        queueMicrotask(() => log.push('microtask in a promise'));
      });
      process.nextTick((word) => log.push(word), 'tick in a tick');
    });
    process.nextTick(() => log.push('tick 2'));
    await sleep(5);
  },
  async 'ticks run between two timers, and two immediates'(log) {
    for (const each of [setImmediate, setTimeout])
      for (const n of [1, 2])
        each(() => {
          log.push(`${each.name} ${n}`);
          Promise.resolve().then(() => log.push('promise'));
          process.nextTick(() => log.push('tick'));
        });
    await sleep(20);
    log.sort();
  },
  async 'immediates of immediates wait for the next round'(log) {
    await new Promise((resolve) => {
      setImmediate(() => {
        log.push('a');
        setImmediate(() => {
          log.push('c');
          resolve();
        });
      });
      setImmediate(() => log.push('b'));
    });
  },
  async 'timers go by time, then by age'(log) {
    for (const ms of [30, 10, 20, 10, 0, 1, -5, Number.NaN]) setTimeout(() => log.push(String(ms)), ms);
    await sleep(60);
  },
  async 'timers that were cleared'(log) {
    const later = setTimeout(() => log.push('never'), 5);
    const sibling = setImmediate(() => log.push('never'));
    setTimeout(() => clearTimeout(later), 1);
    clearImmediate(sibling);
    clearTimeout(undefined);
    clearTimeout('nothing');
    const byNumber = setTimeout(() => log.push('never'), 5);
    clearTimeout(String(byNumber));
    const interval = setInterval(() => {
      log.push('once');
      clearInterval(interval);
    }, 2);
    await sleep(30);
    return [later._destroyed, interval._destroyed, interval.hasRef()];
  },
  async 'a timer that starts again'(log) {
    const timer = setTimeout(() => log.push('refreshed'), 40);
    await sleep(20);
    timer.refresh();
    setTimeout(() => log.push('other'), 25);
    await sleep(100);
  },
  async 'an interval keeps its distance'(log) {
    let count = 0;
    for await (const value of timers.setInterval(3, 'value')) {
      log.push(value);
      if (++count === 3) break;
    }
  },
  async 'waits that are aborted'(log) {
    const controller = new AbortController();
    const waits = [
      sleep(1_000, 0, { signal: controller.signal }),
      timers.setImmediate(0, { signal: AbortSignal.abort('why') }),
      timers.scheduler.wait(1_000, { signal: AbortSignal.timeout(5) }),
    ];
    controller.abort();
    for (const { reason } of await Promise.allSettled(waits)) log.push(errorOf(reason));
    log.push(await timers.scheduler.yield());
  },
  async 'signals that abort'(log) {
    const timeout = AbortSignal.timeout(5);
    const any = AbortSignal.any([timeout, new AbortController().signal]);
    any.onabort = () => log.push('any');
    timeout.onabort = () => log.push('timeout');
    await sleep(20);
    log.push(any.reason.name, any.reason === timeout.reason, any.reason.code);
  },
  async 'a delay that is too long'(log) {
    process.once('warning', ({ name, message }) => log.push(name, message.split('\n')[0]));
    await new Promise((resolve) => setTimeout(resolve, 2 ** 31));
    await sleep(5);
  },
  async 'an error in a timer stops no other'(log) {
    process.once('uncaughtException', (error, origin) => log.push(error.message, origin));
    setTimeout(() => {
      process.nextTick(() => log.push('tick'));
      throw new Error('thrown');
    }, 1);
    setTimeout(() => log.push('next'), 1);
    await sleep(20);
  },
  async 'arguments and this'(log) {
    const timer = setTimeout(
      function (...args) {
        log.push(args, this === timer, typeof timer[Symbol.toPrimitive]());
      },
      1,
      'a',
      2,
    );
    await sleep(10);
    log.push(timer.hasRef(), timer.unref() === timer, timer.hasRef(), timer.close() === timer);
  },
  async 'what a process waits for'() {
    return process
      .getActiveResourcesInfo()
      .filter((kind) => kind !== 'PipeWrap' && kind !== 'TTYWrap')
      .sort();
  },
});
