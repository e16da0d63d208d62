-- Verifies the bearer token of a request with a Credence member, using HAProxy's HTTP client. Stores the HTTP status in
-- txn.credence_status (-1 if there was no response), and the response headers in the variables listed below.

local answer_fields = {
    ["x-auth-subject"] = "txn.credence_subject",
    ["x-auth-scopes"] = "txn.credence_scopes",
    ["x-auth-method"] = "txn.credence_method",
    ["x-auth-token-id"] = "txn.credence_token_id",
    ["x-auth-projects"] = "txn.credence_projects",
    ["x-auth-claims"] = "txn.credence_claims",
    ["www-authenticate"] = "txn.credence_challenge",
}

-- In milliseconds, per attempt. HAProxy makes four attempts.
local timeout = 500
-- How long a request waits while the member restarts.
local restart_seconds = 3

-- Send only the token, and no client header that changes how the member handles the request.
local function fields_of_question(txn)
    local headers, fields = txn.http:req_get_headers(), {}
    for _, name in ipairs { "authorization", "x-api-key" } do
        local values = headers[name]
        -- Of two such headers, the application might read the unverified one. Send a value that the member rejects.
        if values ~= nil then fields[name] = { values[1] == nil and values[0] or "several" } end
    end
    return fields
end

local function ask(txn, question)
    -- Set this first, so that any error below denies the request.
    txn:set_var("txn.credence_status", -1)
    local deadline, answer = core.now().sec + restart_seconds, nil
    while true do
        answer = core.httpclient():get { url = question, headers = fields_of_question(txn), timeout = timeout }
        -- HAProxy's own error responses have no request ID.
        if answer and answer.headers and answer.headers["x-request-id"] or core.now().sec > deadline then break end
        core.msleep(250)
    end
    if answer == nil or answer.status == nil or answer.status == 0 then return end
    for name, variable in pairs(answer_fields) do
        local values = answer.headers and answer.headers[name]
        if values ~= nil then txn:set_var(variable, values[0]) end
    end
    txn:set_var("txn.credence_status", answer.status)
end

core.register_action("credence", { "http-req" }, ask, 1)
