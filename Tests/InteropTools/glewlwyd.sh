#!/usr/bin/env bash
# Runs Debian's glewlwyd as an identity provider on loopback until it is terminated: glewlwyd.sh DIRECTORY PORT RETURN_PORT
#
# The issuer is http://localhost:PORT/api/oidc. Its client `credence` redirects to 127.0.0.1:RETURN_PORT. DIRECTORY/browser opens a URL as
# alice, who has already signed in and given consent. DIRECTORY/ready is created when the setup is complete.
set -euo pipefail
folder=$1 port=$2 return_port=$3
api="http://localhost:$port/api"

mkdir -p "$folder"
zcat /usr/share/doc/glewlwyd/database/init.sqlite3.sql.gz | sqlite3 "$folder/glewlwyd.db"
openssl ecparam -name prime256v1 -genkey -noout -out "$folder/key.pem"
openssl ec -in "$folder/key.pem" -pubout -out "$folder/public.pem" 2>/dev/null
sed -e '/^@include/c database = { type = "sqlite3"; path = "'"$folder"'/glewlwyd.db"; };' -e "s|^port=.*|port=$port\nbind_address=\"127.0.0.1\"|" \
    -e "s|^external_url=.*|external_url=\"http://localhost:$port\"|" -e 's|^log_mode=.*|log_mode="console"|' -e '/^log_file=/d' \
    /etc/glewlwyd/glewlwyd.conf >"$folder/glewlwyd.conf"

glewlwyd --config-file="$folder/glewlwyd.conf" &
trap 'kill %1' EXIT

# The arguments are the user, the method and the path. The request body is read from standard input.
call() { curl --silent --fail --cookie "$folder/$1" --cookie-jar "$folder/$1" --request "$2" --header 'Content-Type: application/json' --data-binary @- "$api$3"; }

until call admin POST /auth/ <<<'{"username":"admin","password":"password"}'; do sleep 0.2; done
python3 - "$folder" "$api/oidc" <<'PYTHON' | call admin POST /mod/plugin/
import json, sys
folder, issuer = sys.argv[1:]
parameters = {
    "iss": issuer, "jwt-type": "ecdsa", "jwt-key-size": "256", "key": open(f"{folder}/key.pem").read(), "cert": open(f"{folder}/public.pem").read(),
    "access-token-duration": 3600, "refresh-token-duration": 86400, "code-duration": 600, "refresh-token-rolling": True, "subject-type": "public",
    "auth-type-code-enabled": True, "auth-type-refresh-enabled": True, "auth-type-device-enabled": True, "device-authorization-expiration": 600,
    "device-authorization-interval": 1, "pkce-allowed": True, "pkce-method-plain-allowed": False, "introspection-revocation-allowed": False,
}
print(json.dumps({"module": "oidc", "name": "oidc", "display_name": "oidc", "parameters": parameters}))
PYTHON
call admin POST /client/ <<JSON
{"client_id":"credence","name":"Credence","enabled":true,"confidential":false,"redirect_uri":["http://127.0.0.1:$return_port/"],
 "authorization_type":["code","refresh_token","device_authorization"],"scope":["openid"]}
JSON
call admin POST /user/ <<<'{"username":"alice","password":"wonderland","name":"Alice","email":"alice@example.org","enabled":true,"scope":["openid","g_profile"]}'
call alice POST /auth/ <<<'{"username":"alice","password":"wonderland"}'
call alice PUT /auth/grant/credence <<<'{"scope":"openid"}'

cat >"$folder/browser" <<SH
#!/bin/sh
exec curl --silent --location --cookie "$folder/alice" "\$1&g_continue"
SH
chmod +x "$folder/browser"
touch "$folder/ready"
wait
