/** Base of native objects that keep their process alive unless the program has called `unref`. */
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
