// Preloaded by worker processes. V8 rejects the code cache of Node's library if any flag differs from its default,
// which costs each worker 0.1 s. The heap has already been sized, so its flags can be reset.
require('node:v8').setFlagsFromString(
  '--min-semi-space-size=0 --max-semi-space-size=0 --initial-old-space-size=0',
);
