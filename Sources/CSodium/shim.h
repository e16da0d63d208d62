// libsodium for Swift: what OpenSSL 3.0 does not have, or does slowly. No decisions here.
#ifndef CREDENCE_CSODIUM_SHIM_H
#define CREDENCE_CSODIUM_SHIM_H

#include <sodium/core.h>
#include <sodium/crypto_core_ed25519.h>
#include <sodium/crypto_pwhash.h>
#include <sodium/crypto_pwhash_scryptsalsa208sha256.h>
#include <sodium/crypto_secretbox.h>
#include <sodium/crypto_sign_ed25519.h>
#include <sodium/version.h>

#endif
