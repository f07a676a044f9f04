CREATE TABLE prices (item text PRIMARY KEY, price int NOT NULL);
CREATE TABLE charges (id uuid PRIMARY KEY, amount int NOT NULL);
CREATE TABLE parcels (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), item text NOT NULL);
INSERT INTO prices VALUES ('book', 10);
