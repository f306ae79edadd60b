package hba

import (
	"fmt"
	"strings"
	"testing"
)

func TestDirectoryOptions(t *testing.T) {
	for options, want := range map[string]string{
		`ldapserver="a b:1 ::1" ldapprefix="cn=" ldapsuffix=", dc=x"`:   "{[a:389 b:1 [::1]:389] false false cn= , dc=x  (uid=$username) sub  }",
		`ldapserver=a ldapscheme=ldaps ldapbasedn="dc=x" ldapbinddn=me`: "{[a:636] true false   dc=x (uid=$username) sub me }",
		`ldapurl="ldap://a:7/dc=x?cn?one" ldaptls=1`:                    "{[a:7] false true   dc=x (cn=$username) one  }",
		`ldapurl="ldaps://a/dc=x??sub?(mail=$username%40x)"`:            "{[a:636] true false   dc=x (mail=$username@x) sub  }",
	} {
		rules, err := Parse("host all all all ldap " + options)
		if d, _ := rules[0].Directory(); err != nil || fmt.Sprint(d) != want {
			t.Errorf("%s: %v, %v; want %s", options, d, err, want)
		}
	}
}

func TestWrongOptions(t *testing.T) {
	for rule, want := range map[string]string{
		`host ldap ldapprefix=a`:                                                       `requires argument "ldapserver"`,
		`host ldap ldapserver=a`:                                                       `requires argument "ldapbasedn"`,
		`host ldap ldapserver=a ldapprefix=a ldapbasedn=b`:                             "together with ldapprefix",
		`host ldap ldapserver=a ldapprefix=a ldapport=x`:                               "invalid LDAP port",
		`host ldap ldapserver=a ldapprefix=a ldaptls=yes`:                              "0 or 1",
		`host ldap ldapserver=a ldapprefix=a map=m`:                                    "invalid authentication option",
		`host ldap ldapserver=a ldapprefix=a clientcert=verify-ca`:                     "only supported on hostssl",
		`host ldap ldapserver=a ldapbasedn=b ldapsearchattribute=c ldapsearchfilter=d`: "together with ldapsearchfilter",
		`host ldap ldapurl=http://a/b`:                                                 "invalid ldapscheme",
		`host ldap ldapurl=ldap://a/b??deep`:                                           "could not parse",
		`host oauth issuer=https://a audience=b`:                                       "only supported on hostssl",
		`hostssl oauth issuer=https://a`:                                               "requires arguments",
		`hostssl oauth issuer=http://a audience=b`:                                     "https://",
		`hostssl oauth issuer=https://a audience=b validator=c`:                        "invalid authentication option",
		`hostssl password issuer=https://a`:                                            "invalid authentication option",
	} {
		if _, err := Parse(strings.Replace(rule, " ", " all all all ", 1)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", rule, err, want)
		}
	}
}
