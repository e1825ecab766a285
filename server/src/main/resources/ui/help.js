// A section of the manual's page on troubleshooting.

import { request } from './api.js'
import { element, update } from './dom.js'
import { sectionsOf } from './markdown.js'
import { failure, loading } from './notice.js'

let manual

/** Reads it once, or again after a failure. */
export function readManual() {
  manual ??= request('GET', 'ui/troubleshooting.md').then(answer => answer.text()).catch(problem => {
    manual = undefined
    throw problem
  })
  return manual
}

export function helpView() {
  const content = element('article', { class: 'help panel' }, loading())
  let wanted
  let hasFailed

  async function show() {
    try {
      const sections = sectionsOf(await readManual())
      hasFailed = false
      content.replaceChildren(...(sections.find(section => section.anchors.includes(wanted)) ?? sections[0]).blocks)
      content.firstChild.focus({ preventScroll: true })
      scrollTo(0, 0)
    } catch (problem) {
      hasFailed = true
      update(content, failure(problem))
    }
  }

  return {
    element: element('section', { class: 'page', 'aria-label': 'Help' },
      element('p', null, element('a', { href: '#cluster' }, 'Back to the cluster'), ' · ', element('a', { href: '#help' }, 'All topics')),
      content),
    navigate({ section }) {
      wanted = section
      show()
    },
    pulse: ({ problem }) => hasFailed && !problem && show(),
  }
}
