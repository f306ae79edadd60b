-- Tables as Django, Rails, Laravel, Prisma and programs in Go make them.
PRAGMA journal_mode = WAL;
PRAGMA user_version = 12;
CREATE TABLE "auth_user" ("id" integer NOT NULL PRIMARY KEY AUTOINCREMENT, "username" varchar(150) NOT NULL UNIQUE, "is_staff" bool NOT NULL,
    "joined" datetime NOT NULL, "wakes" time NULL, "age" smallint unsigned NULL CHECK ("age" >= 0), "fee" decimal NOT NULL,
    "prefs" text NULL CHECK ((JSON_VALID("prefs") OR "prefs" IS NULL)));
INSERT INTO auth_user VALUES (1, 'ann', 1, '2024-02-29 10:00:00.123456', '06:30:00', 30, 10.5, '{}'), (2, 'bob', 0, '2024-03-01 00:00:00', NULL, NULL, 3, NULL),
    (9, 'gone', 0, '2024-03-01 00:00:00', NULL, NULL, 0, NULL);
DELETE FROM auth_user WHERE id = 9;
CREATE TABLE IF NOT EXISTS "posts" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "user_id" integer NOT NULL, "title" varchar DEFAULT '' NOT NULL,
    "draft" boolean DEFAULT 't', "views" integer not null default '0', "meta" json DEFAULT '{}', "day" date, "created_at" datetime(6) DEFAULT CURRENT_TIMESTAMP NOT NULL,
    CONSTRAINT "fk_rails_5b5ddfd518"
FOREIGN KEY ("user_id")
  REFERENCES "auth_user" ("id")
 ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED, CONSTRAINT short_title CHECK (length(title) < 80 AND title NOT LIKE 'x%'));
INSERT INTO posts VALUES (1, 1, 'Hello', 'f', 7, '{"a": [1, 2.50]}', '2024-01-31', '2024-01-31 12:00:00'), (2, 2, 'tab	and \ and
line', 1, 0, 12, NULL, '2024-01-31T12:00');
CREATE UNIQUE INDEX "one_draft" ON "posts" ("user_id") WHERE draft = 1;
CREATE INDEX posts_by_day ON posts (day DESC, lower(title) ASC, title COLLATE NOCASE);
CREATE TABLE "Session" ("id" UUID NOT NULL PRIMARY KEY, "userId" INTEGER, "expiresAt" DATETIME NOT NULL, "seen" TIMESTAMP, unix DATETIME, julian DATE,
    made TEXT DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now')), stamp INTEGER DEFAULT (strftime('%s', 'now')),
    CONSTRAINT "Session_userId_fkey" FOREIGN KEY ("userId") REFERENCES AUTH_USER ON DELETE SET NULL ON UPDATE CASCADE);
INSERT INTO Session VALUES
    ('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', 1, 1709200800123, '2024-02-29 11:00:00.5 +0100 CET m=+0.001', 1709200800, julianday('2024-02-29 10:00'), 'a', 1),
    (x'00112233445566778899aabbccddeeff', NULL, '2024-02-29 10:00:00', '2024-02-29T10:00:00Z', 0, julianday('2024-02-29 12:00'), 'b', 2);
CREATE VIEW titles AS SELECT title FROM posts;
CREATE TRIGGER touch AFTER UPDATE ON posts BEGIN SELECT 1; END;
CREATE VIRTUAL TABLE search USING fts4(title);
CREATE VIRTUAL TABLE places USING rtree(id, x0, x1);
ANALYZE;
