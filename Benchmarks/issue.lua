-- Requests tokens, checks that each response has a new one, and writes them to the file CREDENTIALS in the format of present.lua.
--
-- BODY is the request body, in which USER becomes a distinct name. TOKEN and OWNER are Lua patterns for the response body.
local meter = dofile("Benchmarks/meter.lua")

local file = assert(io.open(os.getenv("CREDENTIALS"), "wb"))
local body, token_pattern, owner_pattern = os.getenv("BODY"), os.getenv("TOKEN"), os.getenv("OWNER")
-- Tokens differ in length by a few bytes, and HTTP ignores spaces at the end of a header.
local SPARE_BYTES = 16
local count, seen, line_length = 0, {}, nil

function request()
  count = count + 1
  meter.sent()
  return wrk.format("POST", nil, nil, (body:gsub("USER", string.format("user%08d", count))))
end

function response(status, _, text)
  local token, owner = text:match(token_pattern), text:match(owner_pattern)
  if status > 201 or not token or not owner then meter.fail("status " .. status .. ", and no token was issued") end
  if seen[owner] then meter.fail("the same token was issued twice") end
  seen[owner] = true
  local line = owner .. " Bearer " .. token
  line_length = line_length or #line + SPARE_BYTES
  if #line > line_length then meter.fail("the tokens differ too much in length") end
  file:write(line, string.rep(" ", line_length - #line), "\n")
  meter.received()
end
