using System.Collections;
using System.Collections.Frozen;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>Unicode normalization and character classes, for the Unicode versions that Hugging Face's tokenizers use.</summary>
/// <remarks><see cref="string.Normalize()"/> returns its input unchanged under invariant globalization, which all processes use.</remarks>
internal static class UnicodeTables
{
    private const int FirstSyllable = 0xAC00;
    private const int LastSyllable = 0xD7A3;
    private const int FirstLead = 0x1100;
    private const int FirstVowel = 0x1161;
    private const int NoTail = 0x11A7;
    private const int Leads = 19;
    private const int Vowels = 21;
    private const int Tails = 28;

    private static readonly Dictionary<int, int[]> Canonical = Read("canonical")
        .ToDictionary(row => row[0], row => row[1..]);
    private static readonly Dictionary<int, int[]> Compatibility = Read("compatibility")
        .ToDictionary(row => row[0], row => row[1..]);
    private static readonly Dictionary<(int, int), int> Compositions = Read("composition")
        .ToDictionary(row => (row[0], row[1]), row => row[2]);
    private static readonly Dictionary<int, int> Classes = Read("class")
        .ToDictionary(row => row[0], row => row[1]);

    public static BitArray Control { get; } = ReadSet("control");

    public static BitArray NonspacingMark { get; } = ReadSet("nonspacing");

    public static BitArray Mark { get; } = ReadSet("mark");

    public static BitArray Punctuation { get; } = ReadSet("punctuation");

    /// <summary>The characters that NFC may move, replace or compose with an earlier one.</summary>
    private static FrozenSet<int> Unstable =>
        field ??= [
            .. Classes.Keys,
            .. Compositions.Keys.Select(pair => pair.Item2),
            .. Canonical.Keys.Except(Compositions.Values),
            .. Enumerable.Range(FirstVowel, NoTail + Tails - FirstVowel),
        ];

    /// <summary>Converts text to NFC.</summary>
    public static string ToNfc(string text)
    {
        foreach (var rune in text.EnumerateRunes())
        {
            if (Unstable.Contains(rune.Value))
                return CodePoint.Join(
                    Compose(Decompose(CodePoint.Decode(text), compatibility: false))
                );
        }

        return text;
    }

    /// <summary>Converts text to NFD, or to NFKD.</summary>
    public static CodePoint[] Decompose(CodePoint[] text, bool compatibility)
    {
        if (Array.TrueForAll(text, point => point.Value < 0x80))
        {
            return text;
        }

        CodePoint[] result =
        [
            .. text.SelectMany(
                point => PartsOf(point.Value, compatibility),
                (point, part) => point with { Value = part }
            ),
        ];
        for (var end = 0; end < result.Length; end++)
        {
            var start = end;
            while (end < result.Length && ClassOf(result[end]) != 0)
            {
                end++;
            }

            if (end - start > 1)
            {
                // Only the values move, so that ranges stay in ascending order.
                foreach (var mark in result[start..end].OrderBy(ClassOf))
                {
                    result[start] = result[start] with { Value = mark.Value };
                    start++;
                }
            }
        }

        return result;
    }

    /// <summary>Applies canonical composition to decomposed text.</summary>
    public static CodePoint[] Compose(CodePoint[] text)
    {
        var result = new List<CodePoint>(text.Length);
        var starter = -1;
        foreach (var point in text)
        {
            var blocked =
                starter < 0
                || (starter < result.Count - 1 && ClassOf(result[^1]) >= ClassOf(point));
            if (
                !blocked && CompositeOf(result[starter].Value, point.Value) is > 0 and var composite
            )
            {
                result[starter] = result[starter] with { Value = composite, End = point.End };
                continue;
            }

            starter = ClassOf(point) == 0 ? result.Count : starter;
            result.Add(point);
        }

        return [.. result];
    }

    private static int ClassOf(CodePoint point) => Classes.GetValueOrDefault(point.Value);

    private static int[] PartsOf(int value, bool compatibility)
    {
        if (value is < FirstSyllable or > LastSyllable)
        {
            return (compatibility ? Compatibility.GetValueOrDefault(value) : null)
                ?? Canonical.GetValueOrDefault(value)
                ?? [value];
        }

        var (head, tail) = Math.DivRem(value - FirstSyllable, Tails);
        int[] parts = [FirstLead + (head / Vowels), FirstVowel + (head % Vowels), NoTail + tail];
        return tail == 0 ? parts[..2] : parts;
    }

    private static int CompositeOf(int first, int second) =>
        (first, second) switch
        {
            (>= FirstLead and < FirstLead + Leads, >= FirstVowel and < FirstVowel + Vowels) =>
                FirstSyllable + ((((first - FirstLead) * Vowels) + second - FirstVowel) * Tails),
            (>= FirstSyllable and <= LastSyllable, > NoTail and < NoTail + Tails)
                when (first - FirstSyllable) % Tails == 0 => first + second - NoTail,
            _ => Compositions.GetValueOrDefault((first, second)),
        };

    private static BitArray ReadSet(string name)
    {
        var set = new BitArray(0x110000);
        foreach (
            var value in Read(name)
                .SelectMany(range => Enumerable.Range(range[0], range[1] - range[0] + 1))
        )
        {
            set[value] = true;
        }

        return set;
    }

    private static IEnumerable<int[]> Read(string name)
    {
        using var reader = new StreamReader(
            typeof(UnicodeTables).Assembly.GetManifestResourceStream("unicode.txt")!
        );
        var line = reader.ReadLine()!;
        while (!line.StartsWith(name, StringComparison.Ordinal))
        {
            line = reader.ReadLine()!;
        }

        return line.Split(' ')
            .Skip(1)
            .Select(row => Array.ConvertAll(row.Split(','), number => Convert.ToInt32(number, 16)));
    }
}
