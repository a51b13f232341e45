import type { Finding } from '../format/header.ts';
import type { Run } from '../run/run.ts';
import type { View } from '../view/view.ts';
import type { Palette } from './palette.ts';
import type { Scene } from './scene.ts';

/** The context for drawing one frame of the timeline. `ink` is the colour palette, and `scene` the layout. */
export interface Frame {
  readonly pen: CanvasRenderingContext2D;
  readonly run: Run;
  readonly view: View;
  readonly scene: Scene;
  readonly ink: Palette;
  /** The selected violation, if it belongs to this run. */
  readonly proof: Finding | undefined;
}
