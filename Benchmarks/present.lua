-- Presents credentials, and checks that each response has status 200 and names the owner of a credential that is in flight.
--
-- CREDENTIALS is a file of lines of equal length: the owner, a space, and the value of the request header that HEADER names.
-- Lines are drawn at random from the first ACTIVE ones, or taken in order if FIRST_LINE is set.
-- OWNER is the response header that names the owner, or a Lua pattern that finds it in the body. If it is empty, only the status counts.
local meter = dofile("Benchmarks/meter.lua")

local file = assert(io.open(os.getenv("CREDENTIALS"), "rb"))
file:setvbuf("no")
local line_length = #file:read("*l") + 1
local active, next_line = tonumber(os.getenv("ACTIVE")), tonumber(os.getenv("FIRST_LINE") or "")
local owner_source = os.getenv("OWNER")
local is_pattern = owner_source:find("(", 1, true)
local in_flight, head = {}, nil
math.randomseed(tonumber(os.getenv("SEED")))

function init() head = wrk.format():sub(1, -3) .. os.getenv("HEADER") .. ": " end

function request()
  local number = next_line and next_line % active or math.random(0, active - 1)
  next_line = next_line and next_line + 1
  file:seek("set", number * line_length)
  local line = file:read(line_length - 1)
  local space = line:find(" ", 1, true)
  local owner = line:sub(1, space - 1)
  in_flight[owner] = (in_flight[owner] or 0) + 1
  meter.sent()
  return head .. line:sub(space + 1) .. "\r\n\r\n"
end

function response(status, headers, body)
  if status ~= 200 then meter.fail("status " .. status .. " for a valid credential") end
  if owner_source ~= "" then
    local owner = is_pattern and body:match(owner_source) or headers[owner_source] or headers[owner_source:lower()] or ""
    if not in_flight[owner] then meter.fail("the response names the wrong owner: '" .. owner .. "'") end
    in_flight[owner] = in_flight[owner] > 1 and in_flight[owner] - 1 or nil
  end
  meter.received()
end
