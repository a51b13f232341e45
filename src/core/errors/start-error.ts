/** The servers under test did not start, so there is nothing to check. The message names them and quotes their last output. */
export class StartError extends Error {
  override readonly name = 'StartError';
}

/** The servers did not come up because of a feature that Momus does not support. The world has recorded that in the history, so the run is judged `unknown`. */
export class UnsupportedStartError extends StartError {}
