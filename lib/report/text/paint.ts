import { styleText } from 'node:util';

export type Style = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'magenta' | 'cyan';

/** Applies a style to a text; without colour it returns the text unchanged. */
export type Paint = (style: Style | Style[], text: string) => string;

/** Returns a {@link Paint}. Only `colour` decides: the caller has already checked the environment and the stream. */
export function painter(colour: boolean): Paint {
  return (style, text) => (colour && text !== '' ? styleText(style, text, { validateStream: false }) : text);
}
