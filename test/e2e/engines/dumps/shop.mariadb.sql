# Each object is one that a loader of dumps can get wrong.
CREATE DATABASE shop;
USE shop
CREATE TABLE items (id INT AUTO_INCREMENT PRIMARY KEY, `na;me` TEXT, picture BLOB, flags BIT(8), place POINT);
CREATE TABLE notes (line VARCHAR(99) CHARACTER SET latin1);
CREATE SEQUENCE numbers;
CREATE VIEW named AS SELECT id, 'DEFINER=`a`@`b`' AS word FROM items;
DELIMITER $$
CREATE TRIGGER noted AFTER INSERT ON items FOR EACH ROW BEGIN
  -- it's a comment; it stays
  INSERT INTO notes VALUES (CONCAT('é;', NEW.id));
END$$
CREATE PROCEDURE both_tables() BEGIN SELECT * FROM items; SELECT * FROM notes; END$$
DELIMITER ;
INSERT INTO items VALUES (NULL, 'à 日本 😀 \\! ? \';\nsystem x', x'00ff5c27800d0a1aa0', 200, POINT(1.5, -2)), (NULL, '', NULL, NULL, NULL);
