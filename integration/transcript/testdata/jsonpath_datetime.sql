-- Dates and times in paths, and normal forms.
SET TimeZone = 'Asia/Tokyo';
SELECT v, jsonb_path_query_first(v, '$.datetime()') AS read, jsonb_path_query_first(v, '$.datetime().type()') AS type
FROM jsonb_array_elements('["2017-03-10", "12:34:56.5", "12:34:56+3", "2017-03-10 12:34:56", "2017-03-10T12:34:56.789-03:10"]') v;
SELECT jsonb_path_query('"10.03.2017 12:34:56.789 +05"', '$.datetime("dd.mm.yyyy HH24:MI:SS.FF3 TZH")');
SELECT jsonb_path_query('"0044 BC 03 15 12"', '$.datetime("yyyy BC mm dd HH24")');
SELECT jsonb_path_query('"10-03"', '$.datetime("dd-mm-yyyy")');
SELECT jsonb_path_query('"10-03-2017 "', '$.datetime("dd/mm/yyyy")');
SELECT jsonb_path_query('"10t03"', '$.datetime("ddtmm")', silent => true);
SELECT jsonb_path_query('[1]', '$.datetime()');
SELECT jsonb '"never"' @? '$.datetime()';
SELECT jsonb_path_query_array('["2017-03-09", "2017-03-10 01:00:00", "12:00:00", "1000000-01-01", null]', '$[*] ? (@.datetime() >= "2017-03-10".datetime())');
SELECT jsonb_path_query_array('["2017-03-10", "2017-03-10 10:00:00"]', '$[*].datetime() ? (@ > "2017-03-10 00:00:00+00".datetime())');
SELECT jsonb_path_query_array_tz('["2017-03-10", "2017-03-10 10:00:00"]', '$[*].datetime() ? (@ > "2017-03-10 00:00:00+00".datetime())');
SELECT jsonb_path_match_tz('"09:00:00"', '$.datetime() < "00:00:01+00".datetime()');
SELECT normalize(U&'a\0308\24D1') = U&'\00E4\24D1', normalize(U&'\00E4\24D1', NFKD) = U&'a\0308b', U&'a\0308' IS NORMALIZED, U&'a\0308' IS NFD NORMALIZED;
