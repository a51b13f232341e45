/** Base class of native objects that keep their process alive unless the program calls `unref`. */
export abstract class Referenced {
  protected isRefed = true;

  ref(): void {
    this.isRefed = true;
  }

  unref(): void {
    this.isRefed = false;
  }

  hasRef(): boolean {
    return this.isRefed;
  }

  getAsyncId(): number {
    return 0;
  }
}
