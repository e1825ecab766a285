// Keeps the keyboard's place. When the element with the focus is removed, its successor gets the focus, or else the beginning of the
// nearest part of the page that is left.

/** What comes and goes beside the view. The focus returns from there to its place. */
const ASIDE = 'dialog, #writes'

/** Where the focus goes in a part of the page that has no successor, best first. */
const HOMES = ['.entries [tabindex="0"]', 'h1', '.button', 'summary']

/** @type {Node | null} */
let focused = null

/** @type {HTMLElement[]} the last element outside `ASIDE` that had the focus, and its ancestors at that time */
let place = []

/** @param {Element} node */
const identity = node => node.id || node.getAttribute('href') || node.getAttribute('aria-label') || node.textContent

/** @type {(part: Element, selector: string) => HTMLElement[]} */
const visible = (part, selector) => /** @type {HTMLElement[]} */ ([...part.querySelectorAll(selector)]).filter(node => node.checkVisibility())

function successor() {
  const [lost, ...parts] = place
  if (lost?.checkVisibility()) return lost
  for (const part of parts) {
    const found = visible(part, lost.tagName).find(node => identity(node) === identity(lost)) ?? HOMES.flatMap(home => visible(part, home))[0]
    if (found) return found
  }
}

addEventListener('focusin', event => {
  focused = /** @type {Node} */ (event.target)
  if (focused instanceof HTMLElement && !focused.closest(ASIDE)) place = event.composedPath().filter(node => node instanceof HTMLElement)
})

new MutationObserver(changes => {
  if (document.activeElement !== document.body) return
  if (!changes.some(({ removedNodes }) => [...removedNodes].some(node => node.contains(focused)))) return
  const next = successor()
  if (next && next.tabIndex < 0) next.tabIndex = -1 // a heading takes no focus without it
  next?.focus({ preventScroll: true })
}).observe(document.body, { childList: true, subtree: true })
