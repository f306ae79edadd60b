-- Dictionaries that read files give several lexemes for a word, or one for several words.
CREATE SCHEMA text_search_files;
SET search_path = text_search_files;

CREATE TEXT SEARCH DICTIONARY spelled (TEMPLATE = ispell, DICTFILE = ispell_sample);
CREATE TEXT SEARCH DICTIONARY spelled (TEMPLATE = ispell, DICTFILE = ispell_sample, AFFFILE = ispell_sample, STOPWORDS = english);
CREATE TEXT SEARCH DICTIONARY long (TEMPLATE = ispell, DICTFILE = hunspell_sample_long, AFFFILE = hunspell_sample_long);
CREATE TEXT SEARCH DICTIONARY alike (TEMPLATE = synonym, SYNONYMS = synonym_sample);
CREATE TEXT SEARCH DICTIONARY phrases (TEMPLATE = thesaurus, DICTFILE = thesaurus_sample, DICTIONARY = 'pg_catalog.english_stem');
SELECT w, ts_lexize('spelled', w) AS ispell, ts_lexize('long', w) AS hunspell
FROM unnest('{"",re,Skies,footfoot,ballsfoot,footballs,ballyballyfoot,footballfootball,refootball,skyfoot,ex-machina,machinaex-,footballyklubbers}'::text[]) w;

CREATE TEXT SEARCH CONFIGURATION all_three (COPY = english);
ALTER TEXT SEARCH CONFIGURATION all_three ALTER MAPPING FOR asciiword WITH alike, phrases, spelled, english_stem;
SELECT to_tsvector('all_three', 'One, two: 3 three footballs; one two three booking the tickets for Postgres, booking');
SELECT plainto_tsquery('all_three', 'supernovae stars of the football'), phraseto_tsquery('all_three', 'booking tickets and indices');
SELECT ts_headline('all_three', 'A football under supernovae stars in the skies', to_tsquery('all_three', 'ball | sn | sky'));
SELECT token, dictionary, lexemes FROM ts_debug('all_three', 'gogle two footballs') WHERE alias = 'asciiword';

-- All nodes compute a generated column with them.
CREATE TABLE notes (body text, words tsvector GENERATED ALWAYS AS (to_tsvector('all_three', body)) STORED);
INSERT INTO notes VALUES ('rebookings of footballs'), ('indices');
SELECT body, words FROM notes WHERE words @@ to_tsquery('all_three', 'ball');

SET client_min_messages = warning;
DROP SCHEMA text_search_files CASCADE;
