package collate

import "testing"

func TestNames(t *testing.T) {
	for name, want := range map[string]string{
		"":                          "uca1_und_3",
		"en_US.UTF-8":               "uca1_und_3",
		"nonsense-nowhere":          "uca1_und_3",
		"sv-SE-x-icu":               "uca1_sv_3",
		"sr-Latn-RS":                "uca1_hr_3_latn_cyrl",
		"zh-TW":                     "uca1_zhstroke_3_hani_bopo",
		"zh-Hant-u-co-pinyin":       "uca1_zh_3_hani",
		"@colStrength=primary":      "uca1_und_1",
		"da-u-kf-false-kn":          "uca1_da_3_kn",
		"und-u-ks-level9":           "invalid option ks-level9",
		"und-u-co-emoji":            "the option co-emoji is not supported for this language",
		"und-u-kr-latn-latn":        "the option kr-latn-latn is not supported",
		"und-u-ka-shifted-kv-space": "the option kv-space is not supported",
		"uz-Latn":                   "the order of the locale \"uz\" is not supported",
	} {
		l, err := ICU(name, true)
		got := l.Collation().Name()
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("ICU(%q) is %s, want %s", name, got, want)
		}
	}
	for _, name := range []string{"", "uca1", "uca2_und_3", "uca1_xx_3", "uca1_und_6", "uca1_und_3_nd_kn", "uca1_und_3_klingon"} {
		if Named(name) != nil {
			t.Errorf("there is a collation %q", name)
		}
	}
}

func BenchmarkCompare(b *testing.B) {
	for _, pair := range [][3]string{{"en", "Zebrafinch", "zebrafish"}, {"de", "Äpfel", "apfel"}, {"ru", "яблоко", "яблоня"}, {"zh", "苹果树", "苹果汁"}} {
		b.Run(pair[0], func(b *testing.B) {
			c, x, y := mustICU(b, pair[0], true), []byte(pair[1]), []byte(pair[2])
			for b.Loop() {
				c.Compare(x, y)
			}
		})
	}
}
