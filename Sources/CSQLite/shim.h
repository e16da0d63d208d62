// Wrappers for the parts of SQLite that Swift cannot import: macros with casts, and variadic functions. This file must
// contain no logic.
#ifndef CREDENCE_CSQLITE_SHIM_H
#define CREDENCE_CSQLITE_SHIM_H

#include <sqlite3.h>

static inline sqlite3_destructor_type credence_sqlite_transient(void) { return SQLITE_TRANSIENT; }

static inline int credence_sqlite_keep_no_statistics(void) { return sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0); }

static inline int credence_sqlite_close_without_checkpoint(sqlite3 *db) {
    return sqlite3_db_config(db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, (int *)0);
}

#endif
