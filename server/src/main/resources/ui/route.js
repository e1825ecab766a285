// What the page shows stands behind the # of its address, which browsers send to nobody: #keys?in=config/&key=config/db

import { decode, encode } from './bytes.js'

/** A link to a view. Parameters are strings of bytes; those without a value are left out. */
export function link(view, parameters = {}) {
  const query = Object.entries(parameters)
    .filter(([, value]) => value !== undefined && value !== null)
    .map(([name, value]) => `${name}=${encode(String(value))}`)
    .join('&')
  return `#${view}${query && `?${query}`}`
}

export function current() {
  const [, view, query] = /^#?([^?]*)\??(.*)$/s.exec(location.hash)
  const parameters = {}
  for (const pair of query ? query.split('&') : []) {
    const [, name, value] = /^([^=]*)=?(.*)$/s.exec(pair)
    parameters[name] = decode(value)
  }
  return { view: view || 'cluster', parameters }
}

/** The folder in which a key is listed. */
export const folderOf = key => key.slice(0, key.lastIndexOf('/') + 1)

export const linkToKey = (key, more) => link('keys', { in: folderOf(key), key, ...more })
