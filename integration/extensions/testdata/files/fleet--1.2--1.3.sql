CREATE TABLE half (n int);
COMMIT;
