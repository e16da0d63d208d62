-- For wrk with one thread: revokes a token with an id of its own in each request. SEED keeps runs apart.
-- Counts what is answered after the first WARM_UP seconds, in which the clients shake hands.
local ffi = require("ffi")
ffi.cdef("int clock_gettime(int clock, long *time);")
local time, monotonic = ffi.new("long[2]"), 1
local function now()
  ffi.C.clock_gettime(monotonic, time)
  return tonumber(time[0]) + tonumber(time[1]) / 1e9
end

-- Ids have 22 digits, as the cluster makes them.
local seed, warm_up = string.sub(string.rep("0", 11) .. os.getenv("SEED"), -11), tonumber(os.getenv("WARM_UP"))
local count, from, only = 0, now() + warm_up, nil
counted = 0

function setup(thread) only = thread end

-- A client asks again as soon as it has its answer.
function request()
  count = count + 1
  if now() >= from then counted = counted + 1 end
  return wrk.format("POST", nil, nil, string.format('{"token_id":"%s%010dA"}', seed, count))
end

function done(summary) io.write(string.format("Warm/sec: %.0f\n", only:get("counted") / (summary.duration / 1e6 - warm_up))) end
