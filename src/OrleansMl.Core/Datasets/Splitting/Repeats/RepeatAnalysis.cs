using System.Numerics;

namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>
/// Distinguishes rows that are equal by chance from copies of one record, without knowing the label. Doubt favors chance: spreading copies
/// only makes a score optimistic, whereas keeping other rows together biases the model.
/// </summary>
public sealed class RepeatAnalysis
{
    /// <summary>An ID with many values is still something that new rows share.</summary>
    private const double MaxBitsOfCode = 6;

    private const double BitsOfContent = 32;

    /// <summary>The more often the typical row occurs, the likelier new rows repeat it too.</summary>
    private const double BitsPerDoubling = 3;

    /// <summary>With fewer distinct rows, their counts can have a common divisor by chance.</summary>
    private const int MinRowsForMultiplicity = 20;

    /// <summary>A larger common divisor suggests a balanced design.</summary>
    private const int MaxMultiplicity = 3;

    /// <summary>Keeps a few copies in a small table from counting as dominant.</summary>
    private const int SmoothingRows = 500;

    /// <summary>A row's own neighbors explain it if they predict this many repeats, and this fraction of its count in addition.</summary>
    private const double MinOwnRepeats = 2;
    private const double MinOwnFraction = 0.1;

    private static readonly Ramp IdentifyingBits = new(12, 16);
    private static readonly Ramp ExplainedByChance = new(0.15, 0.45);

    /// <summary>The fraction of a table from which one row would distort whichever split got all of it.</summary>
    private static readonly Ramp Dominant = new(0.02, 0.05);

    private readonly Dictionary<ulong, int> _indices;
    private readonly long[] _counts;
    private readonly NeighborEvidence _neighbors;
    private readonly double _rows;
    private readonly double _minChance;

    /// <param name="sample">At least one row.</param>
    /// <param name="roles">The role of each column.</param>
    public RepeatAnalysis(DistinctRows sample, IReadOnlyList<ValueRole> roles)
    {
        ArgumentNullException.ThrowIfNull(sample);
        ArgumentNullException.ThrowIfNull(roles);
        _indices = sample.Indices;
        Multiplicity = FindMultiplicity(sample.Counts);
        _counts = [.. sample.Counts.Select(count => count / Multiplicity)];
        _neighbors = new NeighborEvidence(sample, _counts, roles);

        List<(long Count, double Weight)> rows = [.. _counts.Zip(sample.Weights)];
        _rows = rows.Sum(row => row.Count * row.Weight);
        var distinct = sample.Weights.Sum();
        var single = rows.Where(row => row.Count == 1).Sum(row => row.Weight);
        RepeatsOfRareRow = 2 * (distinct - single) / (single + 1);

        var doublings = rows.Sum(row => row.Weight * Math.Log2(row.Count)) / distinct;
        var bits = roles.Select(BitsOf).Sum();
        _minChance = 1 - IdentifyingBits.At(bits - (BitsPerDoubling * doublings));
    }

    /// <summary>How often the table contains all of its records: 2 for a file that was concatenated with itself.</summary>
    public int Multiplicity { get; }

    /// <summary>A generous Good-Turing estimate of how often a row that occurs once would occur in as many other rows.</summary>
    public double RepeatsOfRareRow { get; }

    /// <param name="batches">The rows' hashes, and a function that returns a hash for each cell of a row. They are enumerated twice.</param>
    public static RepeatAnalysis Of(
        IEnumerable<(ulong[] Hashes, Func<int, ulong[]> ReadCells)> batches,
        IReadOnlyList<ValueRole> roles
    )
    {
        ArgumentNullException.ThrowIfNull(batches);
        ArgumentNullException.ThrowIfNull(roles);
        var counts = new OccurrenceCounter();
        foreach (var hash in batches.SelectMany(batch => batch.Hashes))
            counts.Add(hash);

        var sample = new DistinctRows(counts, roles.Count);
        foreach (var (hashes, readCells) in batches)
            sample.Add(hashes, readCells);
        return new RepeatAnalysis(sample, roles);
    }

    /// <summary>Returns the <see cref="Multiplicity"/> of a table whose distinct rows have these counts.</summary>
    public static int FindMultiplicity(IReadOnlyCollection<long> counts)
    {
        ArgumentNullException.ThrowIfNull(counts);
        if (counts.Count < MinRowsForMultiplicity)
            return 1;
        var divisor = counts.Aggregate(BigInteger.Zero, (common, count) =>
            BigInteger.GreatestCommonDivisor(common, count)
        );
        return divisor <= MaxMultiplicity ? (int)divisor : 1;
    }

    /// <summary>Returns the fraction of rows like this one whose repeats beyond <see cref="Multiplicity"/> count as chance.</summary>
    /// <param name="readCells">Returns a hash for each cell of a row.</param>
    public double ChanceOf(ulong hash, int row, Func<int, ulong[]> readCells)
    {
        ArgumentNullException.ThrowIfNull(readCells);
        if (_minChance >= 1)
            return 1;
        if (!_indices.TryGetValue(hash, out var index))
            return ChanceAt(_neighbors.ExplainedFraction(readCells(row)));

        var dominance = Dominant.At(_counts[index] / (_rows + SmoothingRows));
        return Math.Max(dominance, ChanceAt(_neighbors.ExplainedFraction(index)));
    }

    /// <summary>Returns the number of equal rows that a row's own neighbors predict; 0 outside the sample.</summary>
    public double ExpectedRepeats(ulong hash) =>
        _indices.TryGetValue(hash, out var index) ? _neighbors.ExpectedRepeats[index] : 0;

    /// <summary>Checks whether all rows with a hash are one record. Unlike an import, its callers know the label, so a single neighbor does not decide.</summary>
    public bool IsCopied(ulong hash, int row, Func<int, ulong[]> readCells)
    {
        var count = _indices.TryGetValue(hash, out var index) ? _counts[index] : 0;
        if (Multiplicity > 1 && count == 1)
            return true;
        return ExpectedRepeats(hash) < MinOwnRepeats + (MinOwnFraction * count)
            && OccurrenceHashes.Draw(hash) >= ChanceOf(hash, row, readCells);
    }

    private double ChanceAt(double explained) =>
        Math.Max(_minChance, ExplainedByChance.At(explained));

    private double BitsOf(ValueRole role, int column) =>
        role switch
        {
            ValueRole.Code => Math.Min(MaxBitsOfCode, _neighbors.BitsOf(column)),
            ValueRole.Measurement => _neighbors.BitsOf(column),
            // A few long answers are categories.
            _ => BitsOfContent
                * Math.Min(1, Math.Pow(_neighbors.BitsOf(column) / MaxBitsOfCode, 2)),
        };
}
