-- Parsers and templates of text search, and conversions, that have the functions of built-in ones.
CREATE SCHEMA text_search_parsers;
SET search_path = text_search_parsers;

CREATE TEXT SEARCH PARSER words (START = prsd_start, GETTOKEN = prsd_nexttoken, END = prsd_end);
CREATE TEXT SEARCH PARSER words (START = prsd_start, GETTOKEN = prsd_nexttoken, END = prsd_end, LEXTYPES = prsd_lextype);
CREATE TEXT SEARCH TEMPLATE stems (INIT = dsnowball_init, LEXIZE = dsnowball_lexize);
CREATE TEXT SEARCH TEMPLATE bare (LEXIZE = dsimple_lexize);
CREATE TEXT SEARCH DICTIONARY stemmed (TEMPLATE = stems, LANGUAGE = english);
CREATE TEXT SEARCH DICTIONARY wrong (TEMPLATE = bare, STOPWORDS = english);
CREATE TEXT SEARCH CONFIGURATION own (PARSER = words);
ALTER TEXT SEARCH CONFIGURATION own ADD MAPPING FOR asciiword WITH stemmed;
CREATE TEXT SEARCH CONFIGURATION copied (COPY = own);
SELECT to_tsvector('copied', 'Running dogs 12');
SELECT ts_headline('own'::regconfig, 'Running dogs', 'dog'::tsquery);
SELECT * FROM ts_parse('words', 'a 1');
SELECT count(*) FROM pg_ts_config, ts_token_type(cfgparser) WHERE cfgname = 'copied';
SELECT * FROM ts_parse('none', 'a');
ALTER TEXT SEARCH TEMPLATE stems RENAME TO snow;
DROP TEXT SEARCH PARSER words;
DROP TEXT SEARCH PARSER words CASCADE;
DROP TEXT SEARCH TEMPLATE snow CASCADE;
DROP TEXT SEARCH TEMPLATE bare;
DROP TEXT SEARCH TEMPLATE simple;

CREATE DEFAULT CONVERSION latin FOR 'LATIN1' TO 'UTF8' FROM iso8859_1_to_utf8;
CREATE CONVERSION wrong FOR 'LATIN1' TO 'none' FROM iso8859_1_to_utf8;
SELECT conname, conforencoding, contoencoding, conproc, condefault FROM pg_conversion WHERE conname = 'latin';
DROP CONVERSION latin;

DROP SCHEMA text_search_parsers;
