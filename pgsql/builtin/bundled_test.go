package builtin_test

import _ "polyreme/pgsql/extension/bundled" // the tests of all functions cover those of extensions, too
