/**
 * Prints a line of JSON for each situation: its name, and all that the program saw in it. `situations` are functions that get a
 * `log` to add to; what they answer is seen, too.
 */
exports.show = async (situations) => {
  for (const [name, act] of Object.entries(situations)) {
    const log = [];
    const last = await Promise.race([
      Promise.resolve(log)
        .then(act)
        .catch((error) => ({ thrown: exports.errorOf(error) })),
      new Promise((resolve) => setTimeout(resolve, 20_000, 'this never ends').unref()),
    ]);
    console.log(JSON.stringify([name, last === undefined ? log : [...log, last]]));
  }
  process.exit();
};

/** An error as programs look at it. */
exports.errorOf = ({ name, code, syscall, message, cause }) => ({
  ...{
    name,
    code,
    syscall,
    message: String(message)
      .split('\n')[0]
      .replace(/:\d{4,5}\b/g, ':PORT'),
  },
  ...(cause && { cause: cause.code ?? cause.message }),
});

/** The error of a call, or its answer. */
exports.tried = (call) => {
  try {
    return call();
  } catch (error) {
    return exports.errorOf(error);
  }
};
