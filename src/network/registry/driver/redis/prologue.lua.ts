import { limits } from '../../limits.ts';

/** The order in which every script gets its keys. */
export const redisKeyNames = [
  'state',
  'instances',
  'leases',
  'renewals',
  'sequences',
  'fences',
  'changes',
] as const;

export interface LeaseScriptSettings {
  readonly warmingMs: number;
  readonly historyMax: number;
  readonly massExpiryHoldMs: number;
  readonly massExpiryRecoverMs: number;
  /** Lua code that sets the variable `now` to the current time in whole milliseconds. */
  readonly clock: string;
}

/** Reads Redis' own clock, so that registries agree on the time even if their clocks differ. */
export const redisClockLua = `
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)`;

/**
 * The prologue of every script: LeasesCore's state, kept in Redis. Each script is one atomic step of that
 * core, so that all registries make the same decisions. The keys are:
 *
 * - state: a hash, whose fields are read below.
 * - instances: maps `service/id` to its incarnation, size and JSON, one line each.
 * - leases: `service/id`, sorted by expiry time.
 * - renewals: `service/id`, sorted by the time at which the instance counts as silent.
 * - sequences: the sequence number of each instance's last put, if it had one.
 * - fences: `service/id/incarnation`, in insertion order.
 * - changes: a stream whose ids are revisions.
 *
 * Leases use `clock`, which advances only while scripts are called. It ignores a gap longer than the stall
 * limit and a clock that is set back, so no lease expires because Redis, or every registry, was down.
 *
 * ARGV[1] is the run id of this Redis process. A new one means a restart, which may have lost the last
 * changes, so revisions start again under the new epoch ARGV[2] and the remaining leases are kept. If keys
 * are missing (flushed or evicted), the whole state is reset.
 */
export function leaseScriptPrologueLua({ warmingMs, historyMax, clock }: LeaseScriptSettings): string {
  return `
local state, instances, leases, renewals, sequences, fences, changes = unpack(KEYS)
${clock}
local was = redis.call('HMGET', state, 'epoch', 'run', 'last', 'clock', 'revision', 'size', 'bytes',
  'warm', 'held', 'silent', 'total', 'recovering')
local epoch = was[1]
local revision, size, bytes = tonumber(was[5]) or 0, tonumber(was[6]) or 0, tonumber(was[7]) or 0
local warm, held = tonumber(was[8]), tonumber(was[9])
local silent, total, recovering = tonumber(was[10]), tonumber(was[11]), was[12] == '1'
local last, clock = tonumber(was[3]) or now, tonumber(was[4]) or 0
local whole = epoch and redis.call('HLEN', instances) == size and redis.call('ZCARD', leases) == size

local gap = math.max(0, now - last)
local stalled = 0
if gap > ${limits.stallMs} then
  stalled = gap
  gap = 0
end
clock = clock + gap

local began = 0
if not whole then
  redis.call('DEL', state, instances, leases, renewals, sequences, fences)
  size, bytes, held, stalled = 0, 0, nil, 0
end
if not whole or was[2] ~= ARGV[1] then
  redis.call('DEL', changes)
  began, epoch, revision, warm = 1, ARGV[2], 0, clock + ${warmingMs}
  redis.call('HSET', state, 'epoch', epoch, 'run', ARGV[1], 'revision', 0, 'warm', warm, 'started', now)
end
redis.call('HSET', state, 'last', now, 'clock', clock, 'size', size, 'bytes', bytes)
${shared(historyMax)}`;
}

/** Lua functions that all scripts share. Every script builds its reply with the Lua function `word`. */
function shared(historyMax: number): string {
  return `
local function whole_number(number)
  return string.format('%.0f', number)
end

local function word(...)
  local left = held and math.max(0, held - clock) or -1
  redis.call('HSET', state, 'size', size, 'bytes', bytes)
  return { epoch, revision, warm and 1 or 0, stalled, began,
    held and silent or 0, held and total or 0, left, ... }
end

local function change(what)
  revision = redis.call('HINCRBY', state, 'revision', 1)
  local text = whole_number(revision)
  redis.call('XADD', changes, 'MAXLEN', '~', ${historyMax}, text .. '-0', 'epoch', epoch,
    'change', '{"revision":' .. text .. ',' .. what .. '}')
end

local function read(field)
  local record = redis.call('HGET', instances, field)
  if not record then return nil end
  local incarnation, length, json = string.match(record, '^([^\\n]*)\\n(%d+)\\n(.*)$')
  return { incarnation = incarnation, bytes = tonumber(length), json = json }
end

local function drop(service, id, lease, why)
  local field = service .. '/' .. id
  redis.call('HDEL', instances, field)
  redis.call('ZREM', leases, field)
  redis.call('ZREM', renewals, field)
  redis.call('HDEL', sequences, field)
  size, bytes = size - 1, bytes - lease.bytes
  change('"kind":"remove","service":' .. cjson.encode(service) .. ',"id":' .. cjson.encode(id) ..
    ',"incarnation":' .. cjson.encode(lease.incarnation) .. ',"why":"' .. why .. '"')
end

local function fence(field, incarnation)
  local order = redis.call('HINCRBY', state, 'order', 1)
  redis.call('ZADD', fences, order, field .. '/' .. incarnation)
  if redis.call('ZCARD', fences) > ${limits.fencesMax} then redis.call('ZREMRANGEBYRANK', fences, 0, 0) end
end
`;
}
