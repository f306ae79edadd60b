-- back references and lookaround
SELECT p, p ~ '^(?=.*\d)(?=.*[a-z])(?!.*\s).{6,}$' FROM unnest('{secret1,secret,"se cret1",s1}'::text[]) p;
SELECT regexp_replace('1234567', '(\d)(?=(\d{3})+$)', '\1,', 'g'), regexp_split_to_array('manyRowsOneStroke', '(?<=[a-z])(?=[A-Z])');
SELECT regexp_matches('ä1 b2 ää3', '(?<!b)(?<=ä+)(\d)', 'g');
SELECT regexp_replace('the The cat cat cats', '\m([a-z]+) \1\M', '\1', 'gi'), regexp_match('abcabcab', '(a|ab)(c)\1\2(x)?');
SELECT n FROM generate_series(2, 12) n WHERE repeat('x', n) !~ '^(xx+)\1+$';
SELECT repeat('a', 5000) ~ '^(?!b)(a*)*b', 'A' ~ '\101';
SELECT 'a' ~ '(a\1)';
SELECT 'a' ~ '(a)(?=\1)';
SELECT 'a' ~ '(?=a';

-- A brace that begins no bound stands for itself, and brackets of SIMILAR TO nest.
SELECT '{"a"}' ~ '^{"a"}$', 'a{,2}' ~ '^a{,2}$', 'x{' ~ 'x{', '{{' ~ '^{+$', regexp_replace('a {b} c', '{(\w)}', '\1');
SELECT '_' SIMILAR TO '[[:alpha:]_]', '.' SIMILAR TO '[[:alpha:]_]', '%' SIMILAR TO '[]%]', 'a' SIMILAR TO '[^]%]', '^x' SIMILAR TO '[a^]_', 'ax' SIMILAR TO '[^^]_';
