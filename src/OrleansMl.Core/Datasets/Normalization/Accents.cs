using System.Collections.Frozen;

namespace OrleansMl.Core.Datasets.Normalization;

/// <summary>
/// Composes decomposed characters, as macOS stores them, to Unicode NFC for Latin, Greek, Cyrillic, Kana and Hangul. The runtime's
/// normalization does nothing without culture data.
/// </summary>
internal static class Accents
{
    private const char FirstLead = '\u1100';
    private const char FirstVowel = '\u1161';
    private const char FirstTail = '\u11A7';
    private const char FirstSyllable = '\uAC00';
    private const int Leads = 19;
    private const int Vowels = 21;
    private const int Tails = 28;

    private static readonly (char Mark, string Letters, string Joined)[] Marks =
    [
        (
            (char)0x0300,
            "AEIOUaeiouÜüNnЕИеиĒēŌōWwÂâĂăÊêÔôƠơƯưYy",
            "ÀÈÌÒÙàèìòùǛǜǸǹЀЍѐѝḔḕṐṑẀẁẦầẰằỀềỒồỜờỪừỲỳ"
        ),
        (
            (char)0x0301,
            "AEIOUYaeiouyCcLlNnRrSsZzÜüGgÅåÆæØø¨ΑΕΗΙΟΥΩϊαεηιϋουωϒГКгкÇçĒēÏïKkMmÕõŌōPpŨũWwÂâĂăÊêÔôƠơƯư",
            "ÁÉÍÓÚÝáéíóúýĆćĹĺŃńŔŕŚśŹźǗǘǴǵǺǻǼǽǾǿ΅ΆΈΉΊΌΎΏΐάέήίΰόύώϓЃЌѓќḈḉḖḗḮḯḰḱḾḿṌṍṒṓṔṕṸṹẂẃẤấẮắẾếỐốỚớỨứ"
        ),
        ((char)0x0302, "AEIOUaeiouCcGgHhJjSsWwYyZzẠạẸẹỌọ", "ÂÊÎÔÛâêîôûĈĉĜĝĤĥĴĵŜŝŴŵŶŷẐẑẬậỆệỘộ"),
        ((char)0x0303, "ANOanoIiUuVvÂâĂăEeÊêÔôƠơƯưYy", "ÃÑÕãñõĨĩŨũṼṽẪẫẴẵẼẽỄễỖỗỠỡỮữỸỹ"),
        (
            (char)0x0304,
            "AaEeIiOoUuÜüÄäȦȧÆæǪǫÖöÕõȮȯYyИиУуGgḶḷṚṛ",
            "ĀāĒēĪīŌōŪūǕǖǞǟǠǡǢǣǬǭȪȫȬȭȰȱȲȳӢӣӮӯḠḡḸḹṜṝ"
        ),
        ((char)0x0306, "AaEeGgIiOoUuУИиуЖжАаЕеȨȩẠạ", "ĂăĔĕĞğĬĭŎŏŬŭЎЙйўӁӂӐӑӖӗḜḝẶặ"),
        (
            (char)0x0307,
            "CcEeGgIZzAaOoBbDdFfHhMmNnPpRrSsŚśŠšṢṣTtWwXxYyſ",
            "ĊċĖėĠġİŻżȦȧȮȯḂḃḊḋḞḟḢḣṀṁṄṅṖṗṘṙṠṡṤṥṦṧṨṩṪṫẆẇẊẋẎẏẛ"
        ),
        (
            (char)0x0308,
            "AEIOUaeiouyYΙΥιυϒЕІеіАаӘәЖжЗзИиОоӨөЭэУуЧчЫыHhÕõŪūWwXxt",
            "ÄËÏÖÜäëïöüÿŸΪΫϊϋϔЁЇёїӒӓӚӛӜӝӞӟӤӥӦӧӪӫӬӭӰӱӴӵӸӹḦḧṎṏṺṻẄẅẌẍẗ"
        ),
        ((char)0x0309, "AaÂâĂăEeÊêIiOoÔôƠơUuƯưYy", "ẢảẨẩẲẳẺẻỂểỈỉỎỏỔổỞởỦủỬửỶỷ"),
        ((char)0x030A, "AaUuwy", "ÅåŮůẘẙ"),
        ((char)0x030B, "OoUuУу", "ŐőŰűӲӳ"),
        (
            (char)0x030C,
            "CcDdEeLlNnRrSsTtZzAaIiOoUuÜüGgKkƷʒjHh",
            "ČčĎďĚěĽľŇňŘřŠšŤťŽžǍǎǏǐǑǒǓǔǙǚǦǧǨǩǮǯǰȞȟ"
        ),
        ((char)0x030F, "AaEeIiOoRrUuѴѵ", "ȀȁȄȅȈȉȌȍȐȑȔȕѶѷ"),
        ((char)0x0311, "AaEeIiOoRrUu", "ȂȃȆȇȊȋȎȏȒȓȖȗ"),
        ((char)0x031B, "OoUu", "ƠơƯư"),
        (
            (char)0x0323,
            "BbDdHhKkLlMmNnRrSsTtVvWwZzAaEeIiOoƠơUuƯưYy",
            "ḄḅḌḍḤḥḲḳḶḷṂṃṆṇṚṛṢṣṬṭṾṿẈẉẒẓẠạẸẹỊịỌọỢợỤụỰựỴỵ"
        ),
        ((char)0x0324, "Uu", "Ṳṳ"),
        ((char)0x0325, "Aa", "Ḁḁ"),
        ((char)0x0326, "SsTt", "ȘșȚț"),
        ((char)0x0327, "CcGgKkLlNnRrSsTtEeDdHh", "ÇçĢģĶķĻļŅņŖŗŞşŢţȨȩḐḑḨḩ"),
        ((char)0x0328, "AaEeIiUuOo", "ĄąĘęĮįŲųǪǫ"),
        ((char)0x032D, "DdEeLlNnTtUu", "ḒḓḘḙḼḽṊṋṰṱṶṷ"),
        ((char)0x032E, "Hh", "Ḫḫ"),
        ((char)0x0330, "EeIiUu", "ḚḛḬḭṴṵ"),
        ((char)0x0331, "BbDdKkLlNnRrTtZzh", "ḆḇḎḏḴḵḺḻṈṉṞṟṮṯẔẕẖ"),
        (
            (char)0x3099,
            "かきくけこさしすせそたちつてとはひふへほうゝカキクケコサシスセソタチツテトハヒフヘホウワヰヱヲヽ",
            "がぎぐげござじずぜぞだぢづでどばびぶべぼゔゞガギグゲゴザジズゼゾダヂヅデドバビブベボヴヷヸヹヺヾ"
        ),
        ((char)0x309A, "はひふへほハヒフヘホ", "ぱぴぷぺぽパピプペポ"),
    ];

    private static readonly FrozenDictionary<(char Letter, char Mark), char> Pairs = Marks
        .SelectMany(m => m.Letters.Zip(m.Joined, (l, j) => KeyValuePair.Create((l, m.Mark), j)))
        .ToFrozenDictionary();

    private static readonly FrozenDictionary<char, (char Letter, char Mark)> Parts = Pairs
        .DistinctBy(pair => pair.Value)
        .ToFrozenDictionary(pair => pair.Value, pair => pair.Key);

    /// <summary>Decomposes the characters that <see cref="Join(string)"/> composes.</summary>
    public static string Split(string text) => string.Concat(text.Select(Split));

    /// <summary>Composes each combining mark with its base letter.</summary>
    public static string Join(string text)
    {
        var joined = text.Length <= 256 ? stackalloc char[text.Length] : new char[text.Length];
        var length = 0;
        foreach (var letter in text)
            if (length > 0 && Join(joined[length - 1], letter) is var both and not '\0')
                joined[length - 1] = both;
            else
                joined[length++] = letter;
        return length == text.Length ? text : new string(joined[..length]);
    }

    private static string Split(char letter)
    {
        var syllable = letter - FirstSyllable;
        if (syllable is not (>= 0 and < Leads * Vowels * Tails))
            return Parts.TryGetValue(letter, out var parts)
                ? Split(parts.Letter) + parts.Mark
                : $"{letter}";

        var (open, tail) = Math.DivRem(syllable, Tails);
        return $"{(char)(FirstLead + (open / Vowels))}{(char)(FirstVowel + (open % Vowels))}"
            + (tail == 0 ? "" : $"{(char)(FirstTail + tail)}");
    }

    private static char Join(char letter, char mark)
    {
        var lead = letter - FirstLead;
        var vowel = mark - FirstVowel;
        if (lead is >= 0 and < Leads && vowel is >= 0 and < Vowels)
            return (char)(FirstSyllable + (((lead * Vowels) + vowel) * Tails));
        var syllable = letter - FirstSyllable;
        var tail = mark - FirstTail;
        if (syllable is >= 0 and < Leads * Vowels * Tails && syllable % Tails == 0)
            return tail is > 0 and < Tails ? (char)(letter + tail) : '\0';
        return Pairs.GetValueOrDefault((letter, mark));
    }
}
