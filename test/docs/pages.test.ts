// @module-tag slow
import { testPages } from './run-page.ts';

testPages({ needRoot: false });
