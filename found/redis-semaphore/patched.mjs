import * as semaphore from 'redis-semaphore';

/** The lock with one change: it also looks at its own clock, and counts as lost half a second before Redis forgets it. */
export class Mutex extends semaphore.Mutex {
  until = 0;

  get isAcquired() {
    return super.isAcquired && performance.now() < this.until;
  }

  async _acquire(signal) {
    return (await super._acquire(signal)) && this._refresh();
  }

  async _refresh() {
    const begun = performance.now();
    const isHeld = await super._refresh();
    if (isHeld) this.until = begun + this._acquireOptions.lockTimeout - 500;
    return isHeld;
  }
}
