// The hash ring, unrolled into a bar with a segment for each partition group.
import { html } from './library.js'
import { Folded, Grid, count, size } from './parts.js'

const WIDTH = 1080, HEIGHT = 48, RING = 2 ** 64, HUES = 6

const hex = (hash) => BigInt(hash).toString(16).padStart(16, '0')

function rangeOf({ group, lowHash, highHash, leaderNode, replicas }) {
  const loads = replicas.flatMap((one) => one.state?.load ?? [])
  const hot = replicas.find((one) => one.node === leaderNode)?.state?.load?.hotHash
  return {
    group,
    hashes: `${hex(lowHash)} to ${hex(highHash)}`,
    start: Number(lowHash) / RING,
    share: Number(BigInt(highHash) - BigInt(lowHash) + 1n) / RING,
    leader: Number(leaderNode) ? `node ${leaderNode}` : 'no leader',
    tone: Number(leaderNode) ? `hue${(leaderNode - 1) % HUES}` : 'bad',
    bytes: loads.length > 0 ? size(Math.max(...loads.map((load) => Number(load.bytes)))) : 'size unknown',
    rate: count(Math.round(loads.reduce((sum, load) => sum + load.requestsPerSecond, 0))),
    hotHash: Number(hot) ? hex(hot) : '',
  }
}

function Segment({ group, hashes, start, share, leader, tone, bytes }) {
  const width = Math.max(1, share * WIDTH), isWide = width > 120
  return html`<g class="range" transform="translate(${start * WIDTH})" text-anchor="middle">
    <title>Group ${group}: ${hashes}, ${bytes}, ${leader}</title>
    <rect class=${tone} width=${width} height=${HEIGHT} />
    ${width > 28 && html`<text x=${width / 2} y=${isWide ? 20 : 29}>${isWide && 'Group '}${group}</text>`}
    ${isWide && html`<text x=${width / 2} y="38" class="quiet">${bytes}, ${leader}</text>`}
  </g>`
}

export function Ring({ groups }) {
  const ranges = groups.filter((one) => one.group !== 0).map(rangeOf).sort((a, b) => a.hashes < b.hashes ? -1 : 1)
  const table = () => html`<${Grid} label="Ranges" head=${['Group', 'Hashes', 'Share', 'Size', 'Requests/s', 'Leader']}
    rows=${ranges.map(({ group, hashes, share, bytes, rate, leader }) =>
      [group, html`<code>${hashes}</code>`, `${(100 * share).toFixed(1)}%`, bytes, rate, leader])} />`
  return html`<section aria-label="Hash ring">
    <h2>Hash ring</h2>
    <svg viewBox="-1 -1 ${WIDTH + 2} ${HEIGHT + 2}" role="img"
      aria-label="The range of each group. The table below contains the same information.">${ranges.map(Segment)}</svg>
    <p class="quiet">A segment's width is the group's share of the hashes, and its colour follows its leader.</p>
    ${ranges.filter((one) => one.hotHash).map(({ group, hotHash }) => html`<p class="notice warn">
      ${`Group ${group} has a hot key (hash ${hotHash}), whose load a split cannot divide. Run dyna hot-keys.`}
    </p>`)}
    <${Folded} summary="Ranges as a table" content=${table} />
  </section>`
}
