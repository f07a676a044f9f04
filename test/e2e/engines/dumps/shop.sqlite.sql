-- Written by `sqlite3 .dump`, after the rows with the highest ids were deleted.
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE items (id INTEGER PRIMARY KEY AUTOINCREMENT, [na;me] TEXT NOT NULL UNIQUE, picture BLOB);
INSERT INTO items VALUES(1,replace('à 日本 '';\n.shell x','\n',char(10)),X'00ff');
INSERT INTO items VALUES(2,'?',1.5);
CREATE TABLE jobs (id INTEGER PRIMARY KEY AUTOINCREMENT, due NOT NULL);
CREATE TABLE notes (line);
INSERT INTO notes VALUES(NULL);
INSERT INTO notes VALUES('later; end');
INSERT INTO notes VALUES('later; end');
ANALYZE sqlite_schema;
INSERT INTO sqlite_stat1 VALUES('notes',NULL,'3');
INSERT INTO sqlite_stat1 VALUES('items','sqlite_autoindex_items_1','2 1');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('items',9);
INSERT INTO sqlite_sequence VALUES('jobs',5);
CREATE VIEW named AS SELECT id FROM items;
CREATE TRIGGER noted AFTER INSERT ON items BEGIN
  INSERT INTO notes SELECT CASE WHEN new.id > 1 THEN 'later; end' END;
END;
COMMIT;
