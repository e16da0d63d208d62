-- Sends the client certificate in txn.credence_certificate and the bearer token, if any, to a Credence member. Stores the
-- HTTP status in txn.credence_status (-1 if there was no response), and adds the member's X-Auth headers to the request.

-- In milliseconds, per attempt. HAProxy makes four attempts.
local timeout = 500

-- Send no client header that changes how the member handles the request.
local function request_headers(txn)
    local headers = {}
    local certificate = txn:get_var("txn.credence_certificate")
    if certificate ~= nil then headers["client-cert"] = { ":" .. certificate .. ":" } end
    local authorization = txn.http:req_get_headers()["authorization"]
    -- With two Authorization headers, send a value that the member rejects.
    if authorization ~= nil then headers["authorization"] = { authorization[1] == nil and authorization[0] or "several" } end
    return headers
end

local function verify(txn, url)
    -- Set this first, so that any error below denies the request.
    txn:set_var("txn.credence_status", -1)
    local response = core.httpclient():get { url = url, headers = request_headers(txn), timeout = timeout }
    if response == nil or response.status == nil or response.status == 0 then return end
    for name, values in pairs(response.headers or {}) do
        if name:sub(1, 7) == "x-auth-" then txn.http:req_set_header(name, values[0]) end
        if name == "www-authenticate" then txn:set_var("txn.credence_challenge", values[0]) end
    end
    txn:set_var("txn.credence_status", response.status)
end

core.register_action("credence_mtls", { "http-req" }, verify, 1)
