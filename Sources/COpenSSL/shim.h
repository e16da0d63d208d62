// OpenSSL 3 for Swift: its headers, and functions for what Swift cannot import
// (macros with arguments, typed stacks, casts to NULL function pointers). No decisions here.
#ifndef CREDENCE_COPENSSL_SHIM_H
#define CREDENCE_COPENSSL_SHIM_H

#include <openssl/asn1.h>
#include <stdbool.h>
#include <openssl/bio.h>
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/obj_mac.h>
#include <openssl/params.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/pkcs7.h>
#include <openssl/provider.h>
#include <openssl/rand.h>
#include <openssl/rsa.h>
#include <openssl/sha.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

// OpenSSL 4 hides this structure, and Swift imports a pointer to an incomplete type as a different type. Completing it gives
// the pointers the same Swift types with every version. Only OpenSSL allocates the structure or reads its fields.
#if OPENSSL_VERSION_MAJOR >= 4
struct asn1_string_st { unsigned char never_read; };
#endif

// Error queue.

static inline int cossl_err_library(unsigned long code) { return ERR_GET_LIB(code); }
static inline int cossl_err_reason(unsigned long code) { return ERR_GET_REASON(code); }

// Typed stacks: sk_* are macros over casts.

static inline int cossl_names_count(const GENERAL_NAMES *names) { return sk_GENERAL_NAME_num(names); }
static inline GENERAL_NAME *cossl_names_at(const GENERAL_NAMES *names, int index) {
    return sk_GENERAL_NAME_value(names, index);
}
/// Takes ownership of `name` when it returns more than 0.
static inline int cossl_names_push(GENERAL_NAMES *names, GENERAL_NAME *name) {
    return sk_GENERAL_NAME_push(names, name);
}

static inline STACK_OF(X509_EXTENSION) *cossl_extensions_new(void) { return sk_X509_EXTENSION_new_null(); }
static inline void cossl_extensions_free(STACK_OF(X509_EXTENSION) *extensions) {
    sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
}

static inline int cossl_certificates_count(const STACK_OF(X509) *chain) { return sk_X509_num(chain); }
static inline X509 *cossl_certificates_at(const STACK_OF(X509) *chain, int index) {
    return sk_X509_value(chain, index);
}
static inline STACK_OF(X509) *cossl_certificates_new(void) { return sk_X509_new_null(); }
/// Takes ownership of `certificate` when it returns more than 0.
static inline int cossl_certificates_push(STACK_OF(X509) *chain, X509 *certificate) {
    return sk_X509_push(chain, certificate);
}
static inline void cossl_certificates_free(STACK_OF(X509) *chain) { sk_X509_pop_free(chain, X509_free); }

/// The full names of a distribution point, which keeps them; NULL when it has none, or one relative to the issuer.
static inline GENERAL_NAMES *cossl_point_names(const DIST_POINT_NAME *point) {
    return point != NULL && point->type == 0 ? point->name.fullname : NULL;
}
static inline int cossl_points_count(const CRL_DIST_POINTS *points) { return sk_DIST_POINT_num(points); }
static inline DIST_POINT *cossl_points_at(const CRL_DIST_POINTS *points, int index) { return sk_DIST_POINT_value(points, index); }

/// Those that signed data holds, which keeps them; NULL for anything else.
static inline STACK_OF(X509) *cossl_pkcs7_certificates(const PKCS7 *file) {
    return PKCS7_type_is_signed((PKCS7 *)file) && file->d.sign != NULL ? file->d.sign->cert : NULL;
}

static inline int cossl_pkcs7_crl_count(const PKCS7 *file) {
    return PKCS7_type_is_signed((PKCS7 *)file) && file->d.sign != NULL ? sk_X509_CRL_num(file->d.sign->crl) : 0;
}

static inline X509_CRL *cossl_pkcs7_crl_at(const PKCS7 *file, int index) { return sk_X509_CRL_value(file->d.sign->crl, index); }

static inline int cossl_revoked_count(const STACK_OF(X509_REVOKED) *entries) {
    return entries == NULL ? 0 : sk_X509_REVOKED_num(entries);
}
static inline X509_REVOKED *cossl_revoked_at(const STACK_OF(X509_REVOKED) *entries, int index) {
    return sk_X509_REVOKED_value(entries, index);
}

// Parameters of a signature algorithm: ASN1_ITEM_rptr is a macro, and the getters return by pointers to const.

/// The NID of the hash that the RSASSA-PSS parameters of a signature name; NID_undef when there are none that can be read.
static inline int cossl_pss_digest(const X509_ALGOR *signature) {
    const ASN1_OBJECT *object = NULL;
    const void *value = NULL;
    int type = V_ASN1_UNDEF;
    X509_ALGOR_get0(&object, &type, &value, signature);
    if (type != V_ASN1_SEQUENCE) return NID_undef;
    RSA_PSS_PARAMS *parameters = (RSA_PSS_PARAMS *)ASN1_item_unpack((const ASN1_STRING *)value, ASN1_ITEM_rptr(RSA_PSS_PARAMS));
    if (parameters == NULL) return NID_undef;
    // RFC 4055 section 3.1: SHA-1 is what an absent field means.
    int digest = NID_sha1;
    if (parameters->hashAlgorithm != NULL) {
        X509_ALGOR_get0(&object, NULL, NULL, parameters->hashAlgorithm);
        digest = OBJ_obj2nid(object);
    }
    RSA_PSS_PARAMS_free(parameters);
    return digest;
}

static inline int cossl_names_of_authorities_count(const STACK_OF(X509_NAME) *names) {
    return names == NULL ? 0 : sk_X509_NAME_num(names);
}

// Parameters: their names are string literals whose address OpenSSL keeps.

static inline int cossl_mac_set_digest(EVP_MAC_CTX *context, char *digest) {
    OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest, 0), OSSL_PARAM_construct_end()
    };
    return EVP_MAC_CTX_set_params(context, parameters);
}

/// Describes a public point. The parameters point at what is passed.
static inline void cossl_ec_point_parameters(OSSL_PARAM parameters[3], char *group, unsigned char *point, size_t count) {
    parameters[0] = OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, group, 0);
    parameters[1] = OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY, point, count);
    parameters[2] = OSSL_PARAM_construct_end();
}
static inline int cossl_public_key_selection(void) { return EVP_PKEY_PUBLIC_KEY; }

// BIOs.

static inline size_t cossl_bio_pending(BIO *bio) { return BIO_ctrl_pending(bio); }
static inline void cossl_bio_set_waits_for_input(BIO *bio, bool waits) {
    BIO_clear_retry_flags(bio);
    if (waits) BIO_set_retry_read(bio);
}

// SHA-256 in the caller's own memory. OpenSSL 3 calls these deprecated, which Swift takes for an error.

#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wdeprecated-declarations"
static inline int cossl_sha256_begin(SHA256_CTX *state) { return SHA256_Init(state); }
static inline int cossl_sha256_add(SHA256_CTX *state, const void *bytes, size_t count) {
    return SHA256_Update(state, bytes, count);
}
static inline int cossl_sha256_end(SHA256_CTX *state, unsigned char *digest) { return SHA256_Final(digest, state); }
#pragma clang diagnostic pop

// Macros of the TLS interface.

static inline int cossl_ctx_set_tls13_only(SSL_CTX *ctx) {
    return SSL_CTX_set_min_proto_version(ctx, TLS1_3_VERSION) == 1
        && SSL_CTX_set_max_proto_version(ctx, TLS1_3_VERSION) == 1;
}
/// For servers of others. RFC 9325: of TLS 1.2 only ephemeral keys and authenticated ciphers, and no renegotiation.
static inline int cossl_ctx_set_tls12_too(SSL_CTX *ctx) {
    SSL_CTX_set_options(ctx, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
    return SSL_CTX_set_min_proto_version(ctx, TLS1_2_VERSION) == 1
        && SSL_CTX_set_cipher_list(ctx, "ECDHE+AESGCM:ECDHE+CHACHA20") == 1;
}
/// The same for one connection of a server. Without tickets, no session is resumed.
static inline int cossl_ssl_set_tls12_too(SSL *ssl) {
    SSL_set_options(ssl, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_NO_TICKET);
    return SSL_set_min_proto_version(ssl, TLS1_2_VERSION) == 1
        && SSL_set_cipher_list(ssl, "ECDHE+AESGCM:ECDHE+CHACHA20") == 1;
}
static inline int cossl_ssl_set_tls13_only(SSL *ssl) { return SSL_set_min_proto_version(ssl, TLS1_3_VERSION) == 1; }
static inline long cossl_ctx_set_mode(SSL_CTX *ctx, long mode) { return SSL_CTX_set_mode(ctx, mode); }
static inline long cossl_ctx_disable_session_cache(SSL_CTX *ctx) {
    return SSL_CTX_set_session_cache_mode(ctx, SSL_SESS_CACHE_OFF);
}
static inline int cossl_ssl_set_server_name(SSL *ssl, const char *name) {
    return (int)SSL_set_tlsext_host_name(ssl, name);
}

#endif
