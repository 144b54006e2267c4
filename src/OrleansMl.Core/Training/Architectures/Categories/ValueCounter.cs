using System.Runtime.InteropServices;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Architectures.Categories;

/// <summary>
/// Counts a column's most frequent values in bounded memory. If they do not all fit, the Space-Saving algorithm (Metwally, Agrawal and
/// El Abbadi 2005) finds the frequent ones in any row order, and a second pass counts those exactly.
/// </summary>
/// <param name="Column">The column's name.</param>
/// <param name="MaxValues">The size of the vocabulary, which determines the memory.</param>
/// <param name="Separator">The separator if the values are lists of tags, which are then counted instead.</param>
public sealed record ValueCounter(string Column, int MaxValues, char? Separator = null)
{
    /// <summary>A dictionary entry and the header of its string.</summary>
    private const int EntryBytes = 64;

    /// <summary>Two entries of 48 characters, because an eviction keeps half of the memory.</summary>
    private const long BytesPerValue = 2 * (EntryBytes + (48 * sizeof(char)));

    private const long MinBytes = 32L << 20;

    /// <summary>Whether the validation rows are counted too.</summary>
    public bool IncludesValidation { get; init; }

    /// <summary>Whether the rows of all splits are counted.</summary>
    public bool IncludesAllSplits { get; init; }

    /// <summary>The dataset version after which the counted rows were added; null to count those of all versions.</summary>
    public int? Since { get; init; }

    /// <summary>The memory for the counts.</summary>
    public long MaxBytes { get; init; } = Math.Max(MinBytes, BytesPerValue * MaxValues);

    /// <summary>Returns the number of rows of each normalized value. The rarest values may be absent.</summary>
    /// <param name="read">Reads the column's values, with null for a missing one. It is called once or twice.</param>
    public IReadOnlyDictionary<string, long> Count(Func<IEnumerable<string?>> read)
    {
        Dictionary<string, long> counts = new(StringComparer.Ordinal);
        var bytes = 0L;
        var mostEvicted = 0L;
        foreach (var value in ValuesOf(read()))
        {
            ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(
                counts,
                value,
                out var isKnown
            );
            count = (isKnown ? count : mostEvicted) + 1;
            bytes += isKnown ? 0 : BytesOf(value);
            if (bytes <= MaxBytes)
                continue;

            foreach (var rare in counts.OrderBy(entry => entry.Value))
            {
                if (bytes <= MaxBytes / 2)
                    break;
                counts.Remove(rare.Key);
                bytes -= BytesOf(rare.Key);
                mostEvicted = rare.Value;
            }
        }

        if (mostEvicted == 0)
            return counts;

        foreach (var value in counts.Keys)
            counts[value] = 0;
        foreach (var value in ValuesOf(read()).Where(counts.ContainsKey))
            counts[value]++;
        return counts;
    }

    private static long BytesOf(string value) => EntryBytes + ((long)sizeof(char) * value.Length);

    private IEnumerable<string> ValuesOf(IEnumerable<string?> cells) =>
        Separator is { } separator
            ? cells.SelectMany(cell =>
                TagTexts.Read(cell ?? "", separator).Distinct(StringComparer.Ordinal)
            )
            : cells.OfType<string>().Select(ValueText.Normalize);
}
