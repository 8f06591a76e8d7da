/** Finds layout bugs in a rendered page. */

/**
 * Runs in the browser, and returns a description of each bug in the open dialog, or else in the page:
 * a word that is broken across lines, text under a control or under other text, controls that touch,
 * text that is cut without a way to read it, and sideways scrolling.
 */
export function layoutBugs() {
  /** A longer text without a space, such as a URL, may break anywhere. */
  const LONGEST_WORD = 20;
  const CONTROLS = 'button, input, select, textarea, a.button';

  const root = document.querySelector('dialog[open]') ?? document.body;
  const bugs = new Set();
  const quoted = (node) =>
    `“${(node.ariaLabel ?? (node.textContent.trim() || node.nodeName)).slice(0, 40)}”`;
  const overlap = (a, b) => ({
    x: Math.min(a.right, b.right) - Math.max(a.left, b.left),
    y: Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top),
  });
  const within = (a, b) => ({
    ...{ left: Math.max(a.left, b.left), right: Math.min(a.right, b.right) },
    ...{ top: Math.max(a.top, b.top), bottom: Math.min(a.bottom, b.bottom) },
  });
  const isSeen = (box) => box.right - box.left > 2 && box.bottom - box.top > 2;

  // An element's content is `seen` within one area, and `reached` by scrolling within another. A
  // fixed or sticky element starts a `layer`, which may cover the others.
  const everywhere = { left: -Infinity, right: Infinity, top: -Infinity, bottom: Infinity };
  const frames = new Map([[root, { seen: everywhere, reached: everywhere, layer: root }]]);
  function frameOf(element) {
    if (!frames.has(element)) {
      const frame = { ...frameOf(element.parentElement) };
      const { overflow, contain, position, clipPath } = getComputedStyle(element);
      const box = element.getBoundingClientRect();
      if (/fixed|sticky/.test(position)) frame.layer = element;
      if (overflow !== 'visible' || /strict|content|paint/.test(contain)) {
        frame.seen = within(frame.seen, box);
        frame.reached = /auto|scroll/.test(overflow) ? everywhere : within(frame.reached, box);
        frame.isHidden ||= box.width === 1;
      }
      frame.isHidden ||= clipPath === 'inset(50%)';
      frames.set(element, frame);
    }
    return frames.get(element);
  }
  const isShown = (element) =>
    element.checkVisibility({ visibilityProperty: true, opacityProperty: true }) &&
    !frameOf(element).isHidden;

  function linesOf(node, from = 0, to = node.length) {
    const range = new Range();
    range.setStart(node, from);
    range.setEnd(node, to);
    return [...range.getClientRects()].filter(({ width }) => width > 0);
  }

  function findBrokenWords(node) {
    for (const run of node.data.matchAll(/\S+/g)) {
      if (run[0].length > LONGEST_WORD) continue;
      for (const word of run[0].matchAll(/[\p{L}\p{N}]+/gu)) {
        const from = run.index + word.index;
        const tops = linesOf(node, from, from + word[0].length).map(({ top }) => Math.round(top));
        if (new Set(tops).size > 1) bugs.add(`“${word[0]}” is broken across lines`);
      }
    }
  }

  /** A tooltip has the whole text, or a link leads to it. */
  const canBeRead = ({ parentElement, data }) =>
    parentElement.closest('a[href]') !== null ||
    parentElement.closest('[title]')?.title.replaceAll('\n', ' · ').includes(data.trim());

  const texts = [];
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node; (node = walker.nextNode());) {
    if (!node.data.trim() || !isShown(node.parentElement)) continue;
    const { seen, reached, layer } = frameOf(node.parentElement);
    const lines = linesOf(node);
    if (lines.length > 1) findBrokenWords(node);
    for (const line of lines) {
      const { x, y } = overlap(line, reached);
      if ((x < line.width - 1.5 || y < 0.7 * line.height) && !canBeRead(node))
        bugs.add(`${quoted(node)} is cut`);
      if (isSeen(within(line, seen))) texts.push({ node, layer, box: within(line, seen) });
    }
  }

  const controls = [...root.querySelectorAll(CONTROLS)].filter(isShown).flatMap((node) => {
    const { seen, layer } = frameOf(node);
    const box = within(node.getBoundingClientRect(), seen);
    const { borderTopWidth, borderTopColor, backgroundColor } = getComputedStyle(node);
    const colours = [backgroundColor, ...(borderTopWidth === '0px' ? [] : [borderTopColor])];
    const hasEdge = colours.some((colour) => colour !== 'rgba(0, 0, 0, 0)');
    return isSeen(box) ? [{ node, layer, box, hasEdge }] : [];
  });

  for (const [at, text] of texts.entries()) {
    for (const other of [...controls, ...texts.slice(at + 1)]) {
      const { x, y } = overlap(text.box, other.box);
      // The boxes of neighbouring lines overlap a little.
      const isCovered = x > 2 && y > 0.4 * (text.box.bottom - text.box.top);
      // The text of a button inside a field is above that field.
      const isOwn =
        other.node.contains(text.node) ||
        (other.node.nodeName === 'INPUT' && text.node.parentElement.closest('button'));
      if (isCovered && other.layer === text.layer && !isOwn)
        bugs.add(`${quoted(text.node)} is covered by ${quoted(other.node)}`);
    }
  }

  for (const [at, one] of controls.entries()) {
    for (const other of controls.slice(at + 1)) {
      const { x, y } = overlap(one.box, other.box);
      // A field may contain a button, and controls without an edge may be adjacent.
      const isInField =
        one.node.matches('input') && x >= other.box.right - other.box.left - 1 && y > 2;
      const gap = one.hasEdge && other.hasEdge ? 2 : -2;
      if (one.layer === other.layer && !isInField && Math.min(x, y) > -gap && Math.max(x, y) > 2)
        bugs.add(`${quoted(one.node)} touches ${quoted(other.node)}`);
    }
  }

  const scroller = root === document.body ? document.documentElement : root;
  if (scroller.scrollWidth > scroller.clientWidth) bugs.add('it scrolls sideways');
  return [...bugs];
}
