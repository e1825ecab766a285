// As much Markdown as troubleshooting.md uses.

import { element } from './dom.js'
import { link } from './route.js'

const BLOCK = /^```[^]*?^```|^#+ .*|^.+(?:\n(?!```|#+ |- ).+)*(?:\n- .+(?:\n(?!```).+)*)?/gm
const FORMER_ANCHOR = /^<a id="([\w-]+)"><\/a>$/
const ITEM = /^(?:-|\d+\.) /m
const INLINE = /`([^`]+)`|\*\*(.+?)\*\*|\[([^\]]+)\]\(([^)]+)\)|[^][^`*[]*/g

/** Each heading with what follows it: its `blocks`, and its `anchors`: GitHub's, and that of each `<a id>` before it. */
export function sectionsOf(markdown) {
  const sections = []
  let formerAnchors = []
  for (const [text] of markdown.matchAll(BLOCK)) {
    const [, title] = /^#+ (.*)/.exec(text) ?? []
    const [, formerAnchor] = FORMER_ANCHOR.exec(text) ?? []
    if (formerAnchor) formerAnchors.push(formerAnchor)
    else if (!title) sections.at(-1).blocks.push(block(text))
    else {
      const anchor = title.toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-')
      sections.push({ anchors: [anchor, ...formerAnchors], blocks: [element('h1', { tabindex: '-1' }, inline(title))] })
      formerAnchors = []
    }
  }
  return sections
}

function block(text) {
  const lines = text.split('\n')
  if (text.startsWith('```')) return element('pre', null, lines.slice(1, -1).join('\n'))
  if (text[0] === '|') return element('table', null, row(lines[0], 'th'), lines.slice(2).map(line => row(line, 'td')))
  const [before, ...items] = text.split(ITEM)
  return element('div', null,
    before && element('p', null, inline(before)),
    items.length > 0 && element(/^- /m.test(text) ? 'ul' : 'ol', null, items.map(item => element('li', null, inline(item)))))
}

const row = (line, tag) => element('tr', null, line.split('|').slice(1, -1).map(cell => element(tag, null, inline(cell))))

const inline = text => [...text.replace(/\s+/g, ' ').trim().matchAll(INLINE)].map(([plain, code, bold, label, target]) =>
  code ? element('code', null, code) : bold ? element('strong', null, inline(bold)) : label ? reference(label, target) : plain)

/** The node has no other page of the manual, so a link to one names its file. */
function reference(label, target) {
  const [file, section] = target.split('#')
  if (!file) return element('a', { href: link('help', { section }) }, inline(label))
  return label === file ? `${file} in the manual` : [inline(label), element('span', { class: 'hint' }, ` (${file})`)]
}
