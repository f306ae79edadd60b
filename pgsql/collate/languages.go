package collate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// tailorings are the library's tables, by the word that stands for them in the name of a Collation.
var tailorings = func() map[string]string {
	all := map[string]string{
		"dephonebk": "de-u-co-phonebk", "zhstroke": "zh-u-co-stroke",
		"nb": "nn", // they are the same, and the library does not find the first
	}
	for _, tag := range strings.Fields(`und af ar as az be bg bn cs cy da ee el eo es et fa fi fil fo gu ha haw he hi hr hu hy ig is ja kk kl kn ko kok ln lt lv
		mk ml mr mt om or pa pl ps ro ru se si sk sl sq sr sv ta te th to tr uk ur vi yo zh`) {
		all[tag] = tag
	}
	return all
}()

// indic are the scripts of India, in the order in which its languages have them after their own.
const indic = "deva beng guru gujr orya taml telu knda mlym sinh"

func indicAfter(own string) string {
	return strings.Join(strings.Fields(own+" "+strings.Replace(indic, own, "", 1)), " ")
}

// special are the locales that have more than the tailoring of their language, or another. The longest key that a locale
// begins with counts.
var special = map[string]settings{
	"az": {reorder: "latn cyrl"}, "hr": {reorder: "latn cyrl"}, "bs": {tailoring: "hr", reorder: "latn cyrl"}, "sr-latn": {tailoring: "hr", reorder: "latn cyrl"},
	"be": {reorder: "cyrl"}, "bg": {tailoring: "und", reorder: "cyrl"}, "kk": {reorder: "cyrl"}, "mk": {reorder: "cyrl"}, "mn": {reorder: "cyrl"},
	"ru": {tailoring: "ru", reorder: "cyrl"}, "sr": {reorder: "cyrl"}, "bs-cyrl": {tailoring: "sr", reorder: "cyrl"}, "uk": {reorder: "cyrl"},
	"el": {tailoring: "und", reorder: "grek"}, "hy": {reorder: "armn"}, "ka": {reorder: "geor"}, "he": {reorder: "hebr"},
	"ar": {reorder: "arab"}, "fa": {reorder: "arab"}, "fa-af": {tailoring: "ps", reorder: "arab"}, "ps": {reorder: "arab"}, "ur": {reorder: "arab"},
	"hi": {reorder: indic}, "kok": {reorder: indic}, "mr": {reorder: indic}, "ne": {reorder: "deva"}, "as": {reorder: indicAfter("beng")},
	"bn": {reorder: indicAfter("beng")}, "gu": {reorder: indicAfter("gujr")}, "kn": {reorder: indicAfter("knda")}, "or": {reorder: indicAfter("orya")},
	"pa": {reorder: indicAfter("guru") + " arab"}, "si": {reorder: indicAfter("sinh")}, "ta": {reorder: indicAfter("taml")}, "te": {reorder: indicAfter("telu")},
	"ml": {reorder: "mlym latn deva arab taml knda telu beng guru gujr orya sinh"}, "th": {reorder: "thai", shifted: true},
	"ja": {reorder: "latn kana hani"}, "ko": {reorder: "hang hani"}, "zh": {reorder: "hani"},
	"zh-hant": stroke, "zh-tw": stroke, "zh-hk": stroke, "zh-mo": stroke,
	"da": {upperFirst: true}, "mt": {upperFirst: true}, "fr-ca": {backwards: true},
	"nb": {tailoring: "nb"}, "nn": {tailoring: "nb"}, "no": {tailoring: "nb"}, "gl": {tailoring: "es"}, "ceb": {tailoring: "fil"},
}

var stroke = settings{tailoring: "zhstroke", reorder: "hani bopo"}

// kinds are the other orders that a language has, by the value of the option co.
var kinds = map[string]settings{
	"de-phonebk": {tailoring: "dephonebk"}, "zh-stroke": stroke, "zh-pinyin": {tailoring: "zh", reorder: "hani"},
}

// lacking are the locales to which ICU gives an order that the library has not, or has otherwise.
var lacking = strings.Fields(`am bo br chr dsb ff-adlm fy hsb km ku ky lkt lo my smn tk ug uz wo yi yue`)

// settingsOf returns those of a language with its script and country, and of a kind of order.
func settingsOf(subtags []string, kind string) (settings, error) {
	language, s := subtags[0], settings{}
	for n := range subtags {
		locale := strings.Join(subtags[:n+1], "-")
		if slices.Contains(lacking, locale) {
			return s, fmt.Errorf("the order of the locale \"%s\" is not supported", locale)
		}
		s = cmp.Or(special[locale], s)
	}
	if kind != "" && (kind != "standard" || language == "zh") {
		if s = kinds[language+"-"+kind]; s.tailoring == "" {
			return s, fmt.Errorf("the option co-%s is not supported for this language", kind)
		}
	}
	if tailorings[language] != language || language == "" {
		language = "und"
	}
	s.tailoring, s.strength = cmp.Or(s.tailoring, language), variants
	return s, nil
}
