-- Shared by the wrk scripts, which run on one thread. It counts correct responses, ends the run at the first wrong one, and prints:
--
--     result COUNT REQUESTS_PER_SECOND SERVER_CPU_MICROSECONDS_PER_REQUEST MEDIAN_MICROSECONDS P99_MICROSECONDS
--
-- The run counts for DURATION seconds after WARM_UP seconds, which keeps the handshakes out. If COUNT is set, it ends after that many
-- responses instead, which follow WARM_UP_COUNT uncounted ones.
-- SERVER_PID names the process whose CPU time is read. The latencies are valid only with one connection.
local ffi = require("ffi")
ffi.cdef("int clock_gettime(int clock, long *time); int clock_getcpuclockid(int pid, int *clock);")

local MONOTONIC = 1
local time, server_clock = ffi.new("long[2]"), ffi.new("int[1]")
assert(ffi.C.clock_getcpuclockid(tonumber(os.getenv("SERVER_PID")), server_clock) == 0, "the server has exited")

local function seconds_of(clock)
  ffi.C.clock_gettime(clock, time)
  return tonumber(time[0]) + tonumber(time[1]) / 1e9
end

local count_max, duration = tonumber(os.getenv("COUNT") or ""), tonumber(os.getenv("DURATION"))
local connections = tonumber(os.getenv("CONNECTIONS"))
local counts_from = seconds_of(MONOTONIC) + (count_max and 0 or tonumber(os.getenv("WARM_UP")))
local warm_up_left = tonumber(os.getenv("WARM_UP_COUNT") or "0")
local began, server_began, sent_at
local latencies, unanswered = {}, 0
local meter = {}

function meter.fail(reason)
  io.stderr:write(reason, "\n")
  os.exit(1)
end

function meter.sent()
  sent_at, unanswered = seconds_of(MONOTONIC), unanswered + 1
  -- wrk builds one extra request at startup, and silently reconnects after a socket error.
  if unanswered > connections + 1 then meter.fail("a connection was closed without a response") end
end

function meter.received()
  local now = seconds_of(MONOTONIC)
  unanswered = unanswered - 1
  if now < counts_from then return end
  if warm_up_left > 0 then
    warm_up_left = warm_up_left - 1
    return
  end
  if not began then
    began, server_began = now, seconds_of(server_clock[0])
    return
  end
  latencies[#latencies + 1] = now - sent_at
  local count = #latencies
  if count < (count_max or 1) or not count_max and now - began < duration then return end
  local used = seconds_of(server_clock[0]) - server_began
  table.sort(latencies)
  local median, p99 = latencies[math.ceil(count * 0.5)], latencies[math.ceil(count * 0.99)]
  print(string.format("result %d %.0f %.1f %.0f %.0f", count, count / (now - began), used / count * 1e6, median * 1e6, p99 * 1e6))
  os.exit(0)
end

return meter
