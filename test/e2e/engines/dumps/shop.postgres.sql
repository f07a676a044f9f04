-- Each object is one that a loader of dumps can get wrong.
CREATE ROLE "Shop Owner";
CREATE ROLE clerk;
CREATE SCHEMA audit AUTHORIZATION "Shop Owner";
CREATE TYPE mood AS ENUM ('it''s; fine', 'bad');
CREATE TABLE items (id serial PRIMARY KEY, "na;me" text, picture bytea, mood mood, parent int REFERENCES items);
CREATE TABLE audit.lines (line text);
ALTER TABLE items OWNER TO "Shop Owner";
GRANT SELECT ON items TO clerk;
ALTER DEFAULT PRIVILEGES FOR ROLE "Shop Owner" GRANT SELECT ON TABLES TO clerk;
CREATE POLICY own ON items TO clerk USING (id > 1);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $body$
BEGIN
  INSERT INTO audit.lines VALUES ($$;
\! not a command$$ || NEW.id);
  RETURN NEW;
END $body$;
CREATE FUNCTION sign_of(n int) RETURNS int BEGIN ATOMIC SELECT 1; SELECT CASE WHEN n < 0 THEN -1 ELSE 1 END; END;
CREATE TRIGGER noted AFTER INSERT ON items FOR EACH ROW EXECUTE FUNCTION note();
CREATE RULE twice AS ON DELETE TO audit.lines DO ALSO (NOTIFY a; NOTIFY b);
INSERT INTO items ("na;me", picture, mood) VALUES (E'à 日本\t\\.\n\\.\n''', '\x00ff5c', 'bad'), ('', NULL, NULL);
CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM items;
COMMENT ON TABLE items IS 'ends with \';
SELECT lo_from_bytea(4711, '\x00ff');
