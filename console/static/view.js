// Preact, with templates in the place of JSX.
import htm from './lib/htm.js';
import { h } from './lib/preact.js';

export const html = htm.bind(h);
export { render } from './lib/preact.js';
export { useEffect, useRef, useState } from './lib/hooks.js';
