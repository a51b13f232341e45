// @module-tag slow
// @module-tag randomized
import { describeFence } from './describe-fence.ts';

describeFence([
  'startup',
  'loading',
  'slow-start',
  'driver',
  'free-bind',
  'failed-maintenance',
  'busy-start',
  'wrapper',
]);
