// Preloaded by a worker process. V8 rejects the code cache of Node's library if any flag differs from its default, which costs each
// worker a tenth of a second. The heap has its size by now, so its flags can be reset.
require('node:v8').setFlagsFromString(
  '--min-semi-space-size=0 --max-semi-space-size=0 --initial-old-space-size=0',
);
