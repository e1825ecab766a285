// The view of the keys: a folder, and beside it the record that is chosen.

import { encode } from './bytes.js'
import { deleteFolder } from './delete-folder.js'
import { button, element, keyCount, nameOf, patch, time, update } from './dom.js'
import { failure, hint, loading } from './notice.js'
import { recordPane } from './record.js'
import { PAGE, pageOf } from './records.js'
import { link } from './route.js'
import { search } from './search.js'

const MOST_CRUMBS = 5
const TYPING_MILLIS = 200
const PAUSE = 10 // times as long as a list takes: a late page takes many requests

export function keysView() {
  const crumbs = element('nav', { class: 'crumbs', 'aria-label': 'Folders above' })
  const query = element('input', {
    type: 'search', placeholder: 'Search…', 'aria-label': 'Search for a name, or a part of one', spellcheck: 'false', autocomplete: 'off',
    oninput: () => {
      forget()
      pages.replaceChildren()
      typing = setTimeout(load, TYPING_MILLIS)
    },
  })
  const erase = element('div')
  const uncounted = element('div')
  const extent = element('div', { role: 'status' })
  const create = element('a', { class: 'button' }, 'New key')
  const entries = element('div', { class: 'entries', onkeydown: moveByKeys, onfocusin: ({ target }) => setTabStop(links().indexOf(target)) })
  const pages = element('div', { class: 'pages' })
  const pane = recordPane()
  const view = element('div', { class: 'keys' },
    element('section', { class: 'folder', 'aria-label': 'Keys' },
      crumbs, element('div', { class: 'tools' }, query, create, erase), uncounted, extent, entries, pages),
    pane.element)

  let folder
  let key
  let page // of the folder; or else
  let found // the search
  let failed // the problem in place of either
  let revision // of the store, when the search was last refreshed
  let due = 0 // when the pulse may read again; Infinity during a read
  let tabStop = 0 // the list is one stop for Tab, and arrows move within it
  let isEntered = false // the folder, from the list before it
  let typing
  let asked = 0
  let counted = 0

  const links = () => [...entries.querySelectorAll('li a')]

  function forget() {
    clearTimeout(typing)
    asked++
    page = found = failed = undefined
    due = Infinity
    tabStop = 0
  }

  /** Has `read(isLatest)` change what is listed, and shows that unless another read has begun. */
  async function reading(read) {
    const mine = ++asked
    const begun = performance.now()
    const before = page
    due = Infinity
    const problem = await read(() => mine === asked).catch(thrown => thrown)
    if (mine !== asked) return
    due = performance.now() + PAUSE * Math.min(performance.now() - begun, 1000)
    failed = problem
    if (!failed) return show(page?.offset === before?.offset ? before?.revision : Infinity)
    if (problem.status === 0 && page) return // the list stays, and the top says that it is old
    if (found) show() // a token may read a key, but not search its folder
    else for (const part of [erase, entries, pages]) part.replaceChildren()
    page = found = undefined
    update(extent, failure(problem))
  }

  const turnTo = offset => reading(async isLatest => {
    const next = await pageOf(folder, offset)
    if (isLatest()) page = next
  })

  function searchFurther() {
    const mine = found
    mine.isBusy = true
    revision = undefined // the search goes on at the revision at which it began
    show()
    return reading(isLatest => mine.further(() => isLatest() && (show(), true)).finally(() => (mine.isBusy = false)))
  }

  function load() {
    if (!query.value) return turnTo(page?.offset ?? 0)
    if (found) return found.isBusy || reading(found.refresh)
    found = search(folder, query.value)
    return searchFurther()
  }

  /** @param before what has changed after this revision lights up */
  function show(before) {
    const listed = (page ?? found).entries
    const stop = links()[tabStop]?.hash
    update(extent, found && extentOf(found))
    patch(entries, listed.length ? element('ul', null, listed.map(entry => lineOf(entry, before))) : page && nothing())
    const same = links().findIndex(entry => entry.hash === stop)
    setTabStop(same < 0 ? Math.min(tabStop, listed.length - 1) : same)
    if (isEntered) links()[0]?.focus({ preventScroll: true })
    isEntered = false
    update(erase, Boolean(folder.endsWith('/') && page?.entries.length) && button('Delete folder', eraseFolder, { class: 'danger' }))
    showPages()
  }

  /** Tab stops at these buttons only after the last entry. From any other, that would scroll the chosen key off the screen. */
  function showPages() {
    const stop = { tabindex: tabStop === links().length - 1 ? 0 : -1 }
    update(pages,
      page?.offset > 0 && button('Previous page', () => turn(-PAGE), stop),
      page?.cursor && button('Next page', () => turn(page.entries.length), stop))
  }

  async function turn(by) {
    await turnTo(Math.max(0, page.offset + by))
    links()[0]?.focus()
  }

  function lineOf({ key: name, isFolder, revision: changed, modified }, before) {
    const isBelow = name.startsWith(folder) && !(isFolder && name === folder)
    return element('li', { id: `${isFolder ? 'folder' : 'key'}-${encode(name)}`, class: changed > before && 'changed' },
      element('a', isFolder ? { class: 'is-folder', href: link('keys', { in: name }) } : { href: linkTo(name), 'aria-current': name === key && 'true' },
        nameOf(isBelow ? name.slice(folder.length) : name), time(modified)))
  }

  const linkTo = name => link('keys', { in: folder, key: name })

  function extentOf({ entries: hits, looked, last, isComplete, isBusy }) {
    const result = hits.length || isBusy ? '' : isComplete ? 'Nothing was found. ' : 'Nothing was found so far. '
    if (isComplete) return hint(result, `Searched all ${keyCount(looked)}`, folder && [' in ', nameOf(folder)], '.')
    return [
      hint(result, looked ? [`Searched ${keyCount(looked)}, up to `, nameOf(last), '.'] : !isBusy && 'Only the beginnings of names were searched.'),
      button(isBusy ? 'Searching…' : 'Search further', () => found?.isBusy === false && searchFurther(), { id: 'further' }),
    ]
  }

  function setTabStop(index) {
    if (index < 0) return
    tabStop = index
    links().forEach((entry, i) => (entry.tabIndex = i === index ? 0 : -1))
    showPages()
  }

  async function eraseFolder() {
    const mine = ++counted
    const chosen = folder
    uncounted.replaceChildren(element('p', { class: 'loading' }, 'Counting the keys…'))
    const isWanted = () => mine === counted && (uncounted.replaceChildren(), chosen === folder && view.isConnected)
    await deleteFolder(chosen, isWanted).catch(problem => isWanted() && uncounted.replaceChildren(failure(problem)))
  }

  const nothing = () => element('div', { class: 'notice' },
    element('p', null, folder ? 'There is nothing in this folder.' : 'There are no keys yet.'),
    element('p', null, element('a', { href: create.hash }, 'Create one')))

  function showFolder() {
    const ends = [...folder.matchAll(/\//g)].map(slash => slash.index + 1)
    const parts = ends.map((end, i) => [folder.slice(0, end), folder.slice(i ? ends[i - 1] : 0, end)])
    crumbs.replaceChildren(element('a', { href: '#keys' }, 'All keys'),
      ...(parts.length > MOST_CRUMBS ? ['…'] : []),
      ...parts.slice(-MOST_CRUMBS).map(([whole, name]) => element('a', { href: link('keys', { in: whole }) }, nameOf(name))))
    create.href = link('keys', { in: folder, new: 1 })
  }

  return {
    element: view,
    navigate(parameters) {
      const next = parameters.in ?? ''
      if (next !== folder) {
        folder = next
        query.value = ''
        forget()
        for (const part of [erase, uncounted, extent, pages]) part.replaceChildren()
        isEntered = entries.contains(document.activeElement)
        entries.replaceChildren(loading())
        showFolder()
      }
      // On a narrow screen, the record hides the list. The list returns at the place where it was left.
      const left = entries.checkVisibility() ? undefined : links().find(entry => entry.ariaCurrent) ?? links()[tabStop]
      key = parameters.key
      for (const entry of links()) entry.ariaCurrent = entry.hash === linkTo(key) ? 'true' : null
      load()
      view.classList.toggle('has-record', key !== undefined || 'new' in parameters)
      pane.navigate(folder, parameters)
      if (key === undefined) left?.focus()
    },
    pulse({ cluster, problem }) {
      if (problem) return
      if (performance.now() >= due && (failed ? failed.passes : cluster.revision !== (page?.revision ?? revision))) {
        revision = cluster.revision
        load()
      }
      pane.pulse(cluster.revision)
    },
    written() {
      load()
      pane.written()
    },
    close: forget,
  }
}

function moveByKeys(event) {
  const all = [...event.currentTarget.querySelectorAll('li a')]
  const now = all.indexOf(document.activeElement)
  const next = { ArrowDown: now + 1, ArrowUp: now - 1, Home: 0, End: all.length - 1 }[event.key]
  if (next === undefined) return
  all[next]?.focus()
  event.preventDefault()
}
