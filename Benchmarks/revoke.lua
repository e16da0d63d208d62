-- Revokes a new token ID in each request, and checks that each response has status 201. SEED keeps the IDs of different runs apart.
local meter = dofile("Benchmarks/meter.lua")

local seed, count = tonumber(os.getenv("SEED")), 0

function request()
  count = count + 1
  meter.sent()
  -- Token IDs that the cluster generates have 22 base64url characters.
  return wrk.format("POST", nil, nil, string.format('{"token_id":"%011.0f%010dA"}', seed, count))
end

function response(status)
  if status ~= 201 then meter.fail("status " .. status .. " for a revocation") end
  meter.received()
end
