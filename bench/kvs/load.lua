-- Sends random requests from a file, with one thread per server, and prints the result as JSON.
-- Arguments: the file (method, path and body per line), the minimum response size, "causal" or "plain".
local threads, requests, token = {}, {}, 'null'
local json = { ['Content-Type'] = 'application/json' }
local bytesMin, isCausal
errors = {}

function setup(thread)
  table.insert(threads, thread)
  local host, port = os.getenv('SERVER_' .. #threads):match('(.+):(%d+)')
  thread.addr = wrk.lookup(host, port)[1]
  thread:set('seed', #threads)
end

function init(args)
  math.randomseed(os.time() * 16 + seed)
  bytesMin, isCausal = tonumber(args[2]), args[3] == 'causal'
  for line in io.lines(args[1]) do table.insert(requests, { line:match('(%S+) (%S+) (.*)') }) end
end

function request()
  local method, path, body = unpack(requests[math.random(#requests)])
  if isCausal then
    body = (body == '' and '{"causal-metadata":null}' or body):gsub(':null', { [':null'] = ':' .. token }, 1)
  end
  if body == '' then return wrk.format(method, path, {}) end
  return wrk.format(method, path, json, body)
end

function response(status, _, body)
  local failure = status > 201 and tostring(status) or #body < bytesMin and 'empty'
  if failure then errors[failure] = (errors[failure] or 0) + 1 end
  if isCausal then
    token = body:match('"causal%-metadata":(%b"")') or body:match('"causal%-metadata":(%b{})') or token
  end
end

function done(summary, latency)
  local socket = summary.errors.connect + summary.errors.read + summary.errors.write
  local sums, members = { socket = socket > 0 and socket or nil }, {}
  for _, thread in ipairs(threads) do
    for name, count in pairs(thread:get('errors')) do sums[name] = (sums[name] or 0) + count end
  end
  for name, count in pairs(sums) do table.insert(members, ('"%s":%d'):format(name, count)) end
  print(('{"operations":%d,"seconds":%f,"errors":{%s},"latencyUs":{"p50":%d,"p99":%d,"p999":%d,"max":%d}}')
    :format(summary.requests + socket, summary.duration / 1e6, table.concat(members, ','),
      latency:percentile(50), latency:percentile(99), latency:percentile(99.9), latency.max))
end
