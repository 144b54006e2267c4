using System.Text;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>A line of a CoNLL file that has a word in its first field and the word's tag in its last.</summary>
internal readonly record struct ConllLine(string Word, string Tag)
{
    /// <summary>The number of bytes from which a file is recognized.</summary>
    public const int DetectionBytes = 4096;

    private static readonly string[] Extensions = [".conll", ".iob", ".iob2", ".bio"];
    private static readonly char[] Separators = [' ', '\t'];

    /// <summary>Returns a line's fields; none if it ends a sentence or starts a document.</summary>
    public static string[] Split(string line) =>
        line.Trim('\r').Split(Separators, StringSplitOptions.RemoveEmptyEntries)
            is [not "-DOCSTART-", ..] fields
            ? fields
            : [];

    /// <summary>Recognizes a CoNLL file by its extension, or by sentences whose lines all end with a BIO tag.</summary>
    public static bool IsConll(string name, ReadOnlySpan<byte> first)
    {
        if (
            Extensions.Any(extension =>
                name.EndsWith(extension, StringComparison.OrdinalIgnoreCase)
                || name.EndsWith($"{extension}.gz", StringComparison.OrdinalIgnoreCase)
            )
        )
            return true;

        // The last line may be cut off.
        var lines = Encoding
            .UTF8.GetString(first)
            .TrimStart('\uFEFF')
            .Split('\n')
            .SkipLast(1)
            .Select(Split)
            .ToList();
        return lines.TrueForAll(fields =>
                fields
                    is []
                        or [
                            _,
                            ..,
                            TagScheme.Outside
                            or ['B' or 'I' or 'E' or 'S' or 'L' or 'U', '-', _, ..],
                        ]
            )
            && lines.Exists(fields => fields is [.., TagScheme.Outside])
            && lines.Zip(lines.Skip(1)).Any(pair => pair is ([], [_, ..]));
    }
}
