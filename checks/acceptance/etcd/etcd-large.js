// The clients of etcd-large.sh: node etcd-large.js PORT SCALE STAGE... Prints what they saw as JSON; "wrong" lists what must not be.
// It speaks HTTP/2 and HTTP/1.1 itself, so that it can send everything at once and leave responses unread.
const http2 = require('http2'), http = require('http'), net = require('net');
const port = +process.argv[2], scaled = (full, least) => Math.max(least, Math.round(full * process.argv[3]));
const seen = {wrong: []};
const check = (what, right) => right || seen.wrong.push(what);
const many = (count, make) => Promise.all(Array.from({length: count}, (_, i) => make(i)));
const tally = answers => answers.reduce((sums, a) => ({...sums, [a.status]: (sums[a.status] || 0) + 1}), {});
const base64 = text => Buffer.from(text).toString('base64');

const varint = n => n < 128 ? [n] : [n & 127 | 128, ...varint(n >> 7)];
const head = (number, length) => Buffer.from([number << 3 | 2, ...varint(length)]);
const field = (number, ...parts) => {
  const content = Buffer.concat(parts.map(part => Buffer.from(part)));
  return Buffer.concat([head(number, content.length), content]);
};
const VALUE = Buffer.alloc(1e6, 'v');
const put = key => [field(1, key), head(2, VALUE.length), VALUE];
const ALL = Buffer.concat([field(1, 'k'), field(2, 'l')]);
const ALL_JSON = `"key":"${base64('k')}","range_end":"${base64('l')}"`;
const BY_VALUE = Buffer.from([5 << 3, 2, 6 << 3, 4]);
const WITH_PREVIOUS = Buffer.from([6 << 3, 1]);

const connect = window => http2.connect(`http://127.0.0.1:${port}`, {maxSessionMemory: 1e5, settings: {initialWindowSize: window}})
  .on('connect', session => session.setLocalWindowSize(1 << 24)).on('error', () => {});
const session = connect(1 << 20);

function open(on, method, parts) {
  const call = on.request({':method': 'POST', ':path': '/etcdserverpb.' + method, 'content-type': 'application/grpc', te: 'trailers'});
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(parts.reduce((sum, part) => sum + part.length, 0), 1);
  [prefix, ...parts].forEach(part => call.write(part));
  return call.on('error', () => {}).end();
}

// Resolves at the end of the response, or when it has `enough` bytes.
const grpc = (method, parts, enough = Infinity) => new Promise(done => {
  let bytes = 0, status = 'lost';
  const note = headers => { if ('grpc-status' in headers) status = headers['grpc-message'] || 'ok'; };
  const call = open(session, method, parts).on('response', note).on('trailers', note).on('close', () => done({status, bytes}));
  call.on('data', data => { if ((bytes += data.length) >= enough) { status = 'ok'; call.close(http2.constants.NGHTTP2_CANCEL); } });
});

const post = (path, body, enough = Infinity) => new Promise(done => {
  let bytes = 0, text = '';
  const call = http.request({port, host: '127.0.0.1', path, method: body ? 'POST' : 'GET'}, response => {
    response.on('data', data => { text = text || data.toString('latin1', 0, 400); if ((bytes += data.length) >= enough) call.destroy(); });
    response.on('error', () => {}).on('close', () => done({status: response.statusCode, bytes, text}));
  });
  call.on('error', error => bytes || done({status: 'lost: ' + error.code, bytes, text})).end(body);
});

const unread = text => new Promise(done => {
  const socket = net.connect(port, '127.0.0.1', () => socket.write(text, () => done(socket))).on('error', () => done(socket));
  socket.pause();
});
const request = (path, body) => `POST ${path} HTTP/1.1\r\nContent-Length: ${body.length}\r\n\r\n${body}`;

async function until(what, condition) {
  for (const end = Date.now() + 60000; !await condition(); await new Promise(go => setTimeout(go, 200))) {
    if (Date.now() > end) return check(what, false);
  }
}
const sizeIsBelow = async bytes => (await post('/v3/maintenance/status', '{}')).text.match(/"dbSize":"(\d+)/)[1] < bytes;

async function stage(name, work) {
  const start = Date.now();
  seen[name] = {...await work(), seconds: (Date.now() - start) / 1000};
  console.error(name, JSON.stringify(seen[name]), seen.wrong.length, 'wrong so far');
  check(`a read after ${name}`, (await grpc('KV/Range', [field(1, 'none')])).status === 'ok');
}

async function bulkLoad() {
  const json = Buffer.from(`{"key":"${base64('bulk')}","value":"${VALUE.toString('base64')}","lease":9}`);
  const [calls, posts] = await Promise.all([
    many(scaled(4000, 100), () => grpc('KV/Put', [...put('bulk'), Buffer.from([3 << 3, 9])])),
    many(scaled(500, 50), () => post('/v3/kv/put', json))]);
  // The lease does not exist, so an admitted put goes through the log and leaves the store empty.
  check('each put is executed or refused', calls.every(a => /lease not found|too many requests/.test(a.status))
    && posts.every(a => a.status === 404 || a.status === 429));
  return {grpc: tally(calls), gateway: tally(posts)};
}

async function fill() {
  for (let i = 0; i < 100; i++) check('a put within the quota', (await grpc('KV/Put', put('k' + i))).status === 'ok');
}

async function largeReads() {
  const times = scaled(10, 2);
  const answers = await Promise.all([
    grpc('KV/Txn', Array(times).fill(field(2, field(1, ALL)))),
    many(times, () => grpc('KV/Range', [ALL])),
    many(times, () => post('/v3/kv/range', `{${ALL_JSON}}`))]);
  check('each read is whole', answers.flat().every(a => (a.status === 'ok' || a.status === 200) && a.bytes > 1e8));
  return {bytes: answers.flat().reduce((sum, a) => sum + a.bytes, 0)};
}

async function largeDelete() {
  const stalled = connect(1 << 14), watch = field(1, ALL, WITH_PREVIOUS), json = `{"create_request":{${ALL_JSON},"prev_kv":true}}`;
  const calls = scaled(5000, 100);
  await many(calls, () => new Promise(done => open(stalled, 'Watch/Watch', [watch]).pause().on('response', done).on('close', done)));
  const sockets = await many(scaled(300, 20), () => unread(request('/v3/watch', json)));
  const readers = [grpc('Watch/Watch', [watch], 1e8), post('/v3/watch', json, 1.33e8)];
  await new Promise(go => setTimeout(go, 1000));
  const answers = await Promise.all([...readers, post('/v3/kv/deleterange', `{${ALL_JSON},"prev_kv":true}`)]);
  check('those who read get all previous values', answers.every(a => a.bytes >= 1e8));
  await until('the history is compacted', () => sizeIsBelow(1e6));
  // The watchers that do not read still hold the deleted values.
  for (let i = 0; i < 100; i++) check('a put after the delete', (await grpc('KV/Put', put('m' + i))).status === 'ok');
  await grpc('KV/DeleteRange', [field(1, 'm'), field(2, 'n')]);
  stalled.destroy();
  sockets.forEach(socket => socket.destroy());
  await until('the history is compacted again', () => sizeIsBelow(1e6));
  return {watchersThatDoNotRead: calls + sockets.length};
}

async function fullOfSmallKeys() {
  let keys = 0, answer;
  do {
    const puts = Array.from({length: 128}, () => field(2, field(2, field(1, 'k' + keys++))));
    answer = await grpc('KV/Txn', [Buffer.concat(puts)]);
  } while (answer.status === 'ok');
  check('a full store says so', /space exceeded/.test(answer.status) && (await post('/health')).status === 503);
  const reads = await many(scaled(10, 2), i => grpc('KV/Range', i % 2 ? [ALL] : [ALL, BY_VALUE]));
  check('each read is whole or refused', reads.every(a => a.status === 'ok' ? a.bytes > 10 * keys : /too many/.test(a.status)));
  check('one delete empties it', (await grpc('KV/DeleteRange', [ALL])).status === 'ok');
  await until('the alarm ends', async () => await sizeIsBelow(1e6) && (await post('/health')).status === 200);
  return {keys: keys - 128, reads: tally(reads)};
}

async function halfRequests() {
  const count = scaled(1000, 100);
  const sockets = await Promise.all([
    many(count, () => unread('POST /v3/kv/put HTTP/1.1\r\nContent-Length: 2000000\r\n\r\n' + 'x'.repeat(1e5))),
    many(count, () => unread('GET /health HTTP/1.1\r\n' + 'a:b\r\n'.repeat(2e4)))]);
  await until('stalled requests give way', async () => (await grpc('KV/Put', put('last'))).status === 'ok');
  sockets.flat().forEach(socket => socket.destroy());
  return {connections: 2 * count};
}

(async () => {
  const stages = {bulkLoad, fill, largeReads, largeDelete, fullOfSmallKeys, halfRequests};
  for (const name of process.argv.slice(4)) await stage(name, stages[name]);
  console.log(JSON.stringify({...seen, wrong: [...new Set(seen.wrong)]}));
  process.exit(0);
})();
