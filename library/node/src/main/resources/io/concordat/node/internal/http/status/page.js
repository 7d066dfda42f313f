// Shows page.json. Names and messages come from operators and from other members, so they only ever become text nodes.
'use strict';

const REFRESH_MILLIS = 1000;
const FIRST_ANSWERS_MILLIS = 250;
const TIMEOUT_MILLIS = 5000;
const SPANS_SECONDS = [60, 120, 300];
const SVG = 'http://www.w3.org/2000/svg';
const TONES = { 'ready': 'good', 'not ready': 'warn', 'unreachable': 'bad' };

const find = selector => document.querySelector(selector);
const whole = number => number === undefined ? '–' : Math.round(number).toLocaleString('en-US');
const precise = number => number >= 100 ? whole(number) : String(Number(number.toPrecision(3)));
const short = number => number.toLocaleString('en-US', { notation: 'compact', maximumSignificantDigits: 3 });

let latest = null;
let answeredAt = null;
let busiest = null;

function bytes(count) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, count)) / 10));
  return `${precise(count / 1024 ** power)} ${units[power]}`;
}

function element(tag, classes, ...content) {
  const made = document.createElement(tag);
  made.className = classes;
  made.append(...content);
  return made;
}

function shape(tag, attributes, text = '') {
  const made = document.createElementNS(SVG, tag);
  Object.entries(attributes).forEach(([name, value]) => made.setAttribute(name, value));
  made.append(text);
  return made;
}

// Keeps the nodes that have not changed, so that a selection survives the next refresh.
function fill(parent, children) {
  children.forEach((child, at) => {
    const old = parent.children[at];
    if (!old) {
      parent.append(child);
    } else if (!old.isEqualNode(child)) {
      old.replaceWith(child);
    }
  });
  [...parent.children].slice(children.length).forEach(old => old.remove());
}

function facts(list, pairs) {
  fill(list, pairs.map(([name, value]) => element('div', '', element('dt', '', name), element('dd', '', value))));
}

function verdict(text, tone) {
  const line = find('#verdict');
  line.className = `state ${tone}`;
  if (line.textContent !== text) {
    line.textContent = text;
  }
  document.title = `${latest ? `Node ${latest.node} · ` : ''}Concordat`;
}

const readyVoters = group => group.members.filter(member => member.voter && member.state === 'ready').length;
const asking = data => data.groups.some(group => group.members.some(member => member.state === 'asking'));

function showVerdict(data) {
  const count = data.warnings.length;
  if (asking(data)) {
    verdict('asking the members', '');
  } else if (data.groups.some(group => readyVoters(group) < data.quorum)) {
    verdict('no ready quorum is visible', 'bad');
  } else if (count > 0) {
    // Without a known quorum, as under a plugged-in protocol, any warning may mean an outage.
    verdict(`${data.quorum ? 'serving, ' : ''}${count} warning${count === 1 ? '' : 's'}`, 'warn');
  } else {
    verdict('all members ready', 'good');
  }
}

function memberRow(member, data, group) {
  const name = member.name ? `${member.node} ${member.name}` : member.node;
  const role = member.role ?? (member.voter ? 'voter' : 'learner');
  return element('tr', '',
    element('td', '', name, ' ', member.node === data.node ? element('small', '', 'this node') : ''),
    element('td', 'optional', member.address),
    element('td', member.node === group.leader ? 'role leads' : 'role', role),
    element('td', `state ${TONES[member.state] ?? ''}`, member.state),
    element('td', 'number optional', whole(member.epoch)),
    element('td', 'number optional', whole(member.appliedIndex)),
    element('td', 'number', whole(member.lag)));
}

// The next of 1, 2, 4, 6, 8 times a power of ten, so that half of it is a round number too.
function ceiling(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 4, 6, 8, 10].find(step => step * power >= value);
}

// A sample is [seconds ago, figures...]; a figure is null where nothing was measured.
function plot(section, samples, series) {
  const svg = section.querySelector('svg');
  const { width, height } = svg.getBoundingClientRect();
  const [left, right, top, bottom] = [40, width - 2, 12, height - 22];
  const oldest = samples[0]?.[0] ?? 0;
  const span = SPANS_SECONDS.find(seconds => seconds >= oldest) ?? SPANS_SECONDS.at(-1);
  const shown = samples.filter(sample => sample[0] <= span);
  const most = ceiling(Math.max(1, ...series.flatMap(line => shown.map(sample => sample[line.column] ?? 0))));
  const x = ago => right - (right - left) * ago / span;
  const y = value => bottom - (bottom - top) * value / most;
  const grid = [0, most / 2, most].flatMap(value => [
    shape('line', { x1: left, x2: right, y1: y(value), y2: y(value) }),
    shape('text', { x: left - 6, y: y(value) + 4, 'text-anchor': 'end' }, short(value))]);
  const times = [[span, `${span / 60} min ago`, 'start'], [span / 2, `${span / 2} s`, 'middle'], [0, 'now', 'end']]
    .map(([ago, text, anchor]) => shape('text', { x: x(ago), y: height - 5, 'text-anchor': anchor }, text));
  const lines = series.map(({ column, tone }) => shape('path', {
    class: tone,
    d: shown.map((sample, at) => {
      if (sample[column] === null) {
        return '';
      }
      const point = `${x(sample[0]).toFixed(1)} ${y(sample[column]).toFixed(1)}`;
      return at > 0 && shown[at - 1][column] !== null ? `L${point}` : `M${point}h0`;
    }).join('')
  }));
  fill(svg, [...grid, ...times, ...lines]);
  fill(section.querySelector('.legend'), series.map(({ column, tone, name }) => {
    const now = shown.slice(-2).map(sample => sample[column]).filter(value => value !== null).pop();
    return element('span', tone, `${name}: ${now === undefined ? 'none' : precise(now)}`);
  }));
}

function showUsage(usage) {
  const text = (...content) => element('td', '', ...content);
  const load = ({ count, nanos }) => [
    element('td', 'number', precise(1e9 * count / usage.nanos)),
    element('td', 'number optional', precise(nanos / count / 1e6)),
    element('td', 'number', `${(100 * nanos / usage.nanos).toFixed(1)} %`)];
  const table = (name, cells) => fill(find(`#${name} tbody`), usage[name].map(row => element('tr', '', ...cells(row))));
  table('calls', row => [text(row.machine), text(row.call, ' ', element('small', '', row.reply)), ...load(row)]);
  table('clients', row => [text(row.client), ...load(row)]);
  table('maps', row => [text(row.machine), text(row.map),
    element('td', 'number', row.bytes ? `${bytes(row.bytes)} on disk` : `${whole(row.entries)} in the heap`)]);
}

function showDisk({ free, total, reserve }, group) {
  const bar = find('#disk .bar div');
  bar.style.width = total > 0 ? `${100 * (1 - free / total)}%` : '0';
  bar.className = free < reserve ? 'bad' : free < 2 * reserve ? 'warn' : 'first';
  facts(find('#disk dl'), [
    ['Free', total > 0 ? `${bytes(free)} of ${bytes(total)}` : 'unknown'],
    ['Reserve', bytes(reserve)],
    ['Keyed state', group.stateLimitBytes > 0 ? `${bytes(group.stateBytes)} of ${bytes(group.stateLimitBytes)}` : '–'],
    ...group.storeBytes > 0 ? [['Store', bytes(group.storeBytes)]] : [],
    ['Batches in the log', whole(Math.max(0, group.lastIndex - group.firstIndex + 1))],
    ['Newest snapshot', group.snapshotIndex > 0 ? `batch ${whole(group.snapshotIndex)}` : 'none']]);
}

// The address names the group, so that a link to it can be shared. Otherwise the page opens on the longest log.
function chosenGroup(groups) {
  busiest ??= groups.reduce((most, each) => each.lastIndex > most.lastIndex ? each : most).name;
  const wanted = new URLSearchParams(location.hash.slice(1)).get('group') ?? busiest;
  const group = groups.find(each => each.name === wanted) ?? groups[0];
  fill(find('#group'), groups.map(each => new Option(each.name, each.name)));
  if (document.activeElement !== find('#group')) {
    find('#group').value = group.name;
  }
  find('#choice').hidden = groups.length < 2;
  return group;
}

function show() {
  const data = latest;
  if (!data || data.groups.length === 0) {
    return;
  }
  const group = chosenGroup(data.groups);
  const pbft = data.protocol === 'pbft';
  const voters = group.members.filter(member => member.voter).length;
  find('main').hidden = false;
  find('#self').textContent = `node ${data.node}`;
  facts(find('#facts'), [
    ['Protocol', pbft ? 'PBFT' : data.protocol === 'raft' ? 'Raft' : data.protocol],
    ['Epoch', whole(data.epoch)],
    [pbft ? 'Primary' : 'Leader', group.leader > 0 ? `node ${group.leader}` : 'none'],
    [pbft ? 'View' : 'Term', whole(group.term)],
    ['Ready voters', asking(data) ? '–' : `${readyVoters(group)} of ${voters}`],
    ['Quorum', whole(data.quorum)],
    ['Spare voters', asking(data) || !data.quorum ? '–' : whole(Math.max(0, group.spareVoters))]]);
  find('#warnings').hidden = data.warnings.length === 0;
  fill(find('#warnings ul'), data.warnings.map(text => element('li', '', text)));
  fill(find('#members'), group.members.map(member => memberRow(member, data, group)));
  plot(find('#throughput'), group.samples, [{ column: 1, tone: 'first', name: 'executed' }]);
  plot(find('#latency'), group.samples, [
    { column: 2, tone: 'first', name: 'request, mean' },
    { column: 3, tone: 'second', name: 'synced write, median' }]);
  showUsage(data.usage);
  showDisk(data.disk, group);
}

function showOffline(offline) {
  find('#offline').hidden = !offline;
  find('main').classList.toggle('stale', offline);
  if (offline) {
    const since = answeredAt ? ` The figures are those of ${answeredAt.toLocaleTimeString()}.` : '';
    find('#offline').textContent = `This node does not answer.${since}`;
    verdict('no answer', 'bad');
  }
}

async function fetched() {
  try {
    const answer = await fetch('page.json', { signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
    return answer.ok ? await answer.json() : null;
  } catch {
    return null;
  }
}

async function refresh() {
  // A tab that nobody sees causes no requests between the members.
  if (document.hidden && latest) {
    setTimeout(refresh, REFRESH_MILLIS);
    return;
  }
  const data = await fetched();
  setTimeout(refresh, data && asking(data) ? FIRST_ANSWERS_MILLIS : REFRESH_MILLIS);
  showOffline(!data);
  if (data) {
    latest = data;
    answeredAt = new Date();
    showVerdict(data);
    show();
  }
}

find('#group').addEventListener('change', event => {
  location.hash = new URLSearchParams({ group: event.target.value });
});
addEventListener('hashchange', show);
addEventListener('resize', show);
refresh();
