"""Fills an indexed SQLite table with the API keys of a CSV file, in one durable transaction.

    fill_table.py KEYS.csv DATABASE
"""

import csv
import sqlite3
import sys
from pathlib import Path

SCHEMA = """
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    CREATE TABLE keys (hash BLOB PRIMARY KEY, subject TEXT, name TEXT, scopes TEXT, audience TEXT);
    CREATE INDEX subjects ON keys (subject);
    CREATE INDEX names ON keys (name);
"""


def main() -> None:
    keys_path, database_path = sys.argv[1:]
    database = sqlite3.connect(database_path)
    database.executescript(SCHEMA)
    with Path(keys_path).open(newline="", encoding="utf-8") as file, database:
        rows = csv.reader(file)
        next(rows)
        records = ((bytes.fromhex(row[0]), *row[1:]) for row in rows)
        database.executemany("INSERT INTO keys VALUES (?, ?, ?, ?, ?)", records)
    database.close()


main()
