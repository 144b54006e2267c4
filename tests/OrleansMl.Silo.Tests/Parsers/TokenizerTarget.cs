using System.Text;
using OrleansMl.Silo.Tests.Serving.Fuzzing;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Silo.Tests.Parsers;

internal sealed class TokenizerTarget : ParserTarget
{
    private static readonly Grammar Rules = new(
        maxDepth: 8,
        maxLength: 2_000_000,
        (
            'S',
            """
{"normalizer": §N, "pre_tokenizer": §P, "post_processor": §O, "model": §M, "added_tokens": [«§A,» §A]}
"""
        ),
        (
            'A',
            """
{"id": §I, "content": "§W", "normalized": §B, "single_word": §B, "lstrip": §B, "rstrip": §B}
"""
        ),
        (
            'N',
            """
{"type": "NFC"}¦null¦{"type": "NFKC"}¦{"type": "NFKD"}¦{"type": "Lowercase"}¦{"type": "StripAccents"}¦
{"type": "BertNormalizer", "lowercase": §B}¦{"type": "Strip", "strip_left": §B, "strip_right": §B}¦
{"type": "Prepend", "prepend": §T}¦{"type": "Replace", "pattern": §R, "content": §T}¦
{"type": "Precompiled", "precompiled_charsmap": "§C"}¦{"type": "Sequence", "normalizers": [«§N,» §N]}
"""
        ),
        ('C', "DAAAAACAAQBhDQAAAAAAAHgA¦DAAAAACAAQBhDQAA////f3gA¦«AAAA»¦«////»"),
        (
            'P',
            """
{"type": "Whitespace"}¦null¦{"type": "BertPreTokenizer"}¦{"type": "Digits"}¦{"type": "Punctuation", "behavior": "§H"}¦
{"type": "ByteLevel", "use_regex": §B, "add_prefix_space": §B}¦{"type": "Metaspace", "replacement": §T, "split": §B}¦
{"type": "Split", "pattern": §R, "behavior": "§H", "invert": §B}¦{"type": "Sequence", "pretokenizers": [«§P,» §P]}
"""
        ),
        ('H', "Isolated¦Removed¦Contiguous¦MergedWithNext¦MergedWithPrevious"),
        (
            'R',
            """
{"String": §T}¦{"Regex": "§X"}
"""
        ),
        (
            'X',
            """
a¦¦.¦^¦$¦\\s+¦\\p{L}¦[^b]¦§X§X¦§X|§X¦(§X)+¦(§X)*?¦(?=§X)¦(?<!§X)¦(§X){§I}¦«(»§X«)»
"""
        ),
        (
            'O',
            """
{"type": "ByteLevel"}¦null¦{"type": "BertProcessing", "cls": [§T, §I], "sep": ["s", §I]}¦{"type": "Sequence", "processors": [«§O,» §O]}¦
{"type": "TemplateProcessing", "single": [«§Y,» §Z], "pair": [§Z, «§Y,» {"Sequence": {"id": "B", "type_id": §I}}], "special_tokens": {"s": {"ids": [«§I,» 1]}}}
"""
        ),
        (
            'Y',
            """
{"SpecialToken": {"id": "s", "type_id": 0}}
"""
        ),
        (
            'Z',
            """
{"Sequence": {"id": "A", "type_id": 0}}
"""
        ),
        (
            'M',
            """
{"type": "WordPiece", "unk_token": "u", "max_input_chars_per_word": §I, "continuing_subword_prefix": §F, "vocab": §V}¦
{"type": "BPE", "vocab": §V, "merges": [«§G,» "a b"], "unk_token": §U, "fuse_unk": §B, "byte_fallback": §B, "ignore_merges": §B}¦
{"vocab": §V, "merges": [§G], "unk_token": §U, "continuing_subword_prefix": §F, "end_of_word_suffix": §F}¦
{"type": "Unigram", "unk_id": §I, "byte_fallback": §B, "vocab": [⟦[§T, §I],⟧ ["a", -1.5]]}
"""
        ),
        (
            'V',
            """
{"u": 0, "a": 1, "b": 2, "ab": 3, "##b": 4, "aa": 5, "##a": 6, "<0x20>": 7⟦, "§W": §I⟧}
"""
        ),
        (
            'G',
            """
"a b"¦"a a"¦["a", "b"]¦"a ##b"¦"a b"¦[§T, §T]¦§T
"""
        ),
        (
            'U',
            """
"u"¦null¦§T
"""
        ),
        (
            'F',
            """
"##"¦null¦""¦§T
"""
        ),
        ('I', "9¦§D§D¦§D§D¦§D§D§D¦§D§D§D¦§D§D§D¦§D§D§D§D¦§D§D§D§D¦§D§D§D§D§D¦§E"),
        ('D', "1¦2¦3¦4¦5¦6¦7¦8¦9"),
        ('E', "0¦1¦-1¦2147483647¦2000000000¦§J"),
        (
            'T',
            """
"a"¦"§W"¦"§W"¦"§W"¦"§W"¦"§W§W"¦"§W§W"¦§J
"""
        ),
        (
            'J',
            """
null¦[]¦{}¦1e999¦"\ud800"¦true
"""
        ),
        ('B', "false¦true"),
        (
            'W',
            """
a¦b¦«a»¦«ab»¦« »¦¦▁¦😀¦İ¦«ﷺ»¦e«́»¦中한¦1,¦\n¦§W§W
"""
        ),
        ('L', "⟦§W⟧¦«§W §W»")
    );

    public override string Name => "tokenizers";

    // The deadline of 5 s may pass just after a match has begun, which has as long.
    public override TimeSpan TimeLimit => TimeSpan.FromSeconds(11);

    public override byte[] Generate(FuzzRandom random) =>
        Encoding.UTF8.GetBytes(Rules.Expand('S', random));

    public override void Run(byte[] input, string path, FuzzRandom random)
    {
        var tokenizer = TextTokenizer.Parse(Encoding.UTF8.GetString(input));
        var limit = tokenizer.SpecialTokenCount + random.Pick([0, 5, 512]);
        var text = Rules.Expand('L', random);
        var ids = random.Chance(0.2)
            ? tokenizer.EncodePair(text, Rules.Expand('L', random), limit).Ids
            : tokenizer.Encode(text, limit);
        Assert.InRange(ids.Length, 0, limit);
    }
}
