// @module-tag slow
// @module-tag nightly
import { describePart } from './outcomes.ts';

describePart(7);
