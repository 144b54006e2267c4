using System.Collections.Frozen;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Profiles;
using OrleansMl.Core.Incidents;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring;

/// <summary>The binning and reference distribution of one input or output. Immutable.</summary>
public sealed record FeatureProfile
{
    /// <summary>The bucket for reference categories that are not in <see cref="Categories"/>.</summary>
    public const string Other = "(other)";

    /// <summary>The bucket for categories absent from the reference.</summary>
    public const string Unseen = "(unseen)";

    private const int MinFreeTextRows = 20;
    private const double FreeTextFraction = 0.95;

    /// <summary>The name in the signature.</summary>
    public required string Name { get; init; }

    /// <summary>Its table column, if that has another name.</summary>
    public string? Column { get; init; }

    /// <summary>The image or text input that this feature is a descriptor of; null for other features.</summary>
    public string? DescribedInput { get; init; }

    /// <summary>Whether it holds dates, which leave the reference's range as time passes.</summary>
    public bool IsDate { get; init; }

    /// <summary>The number of reference rows, with or without a value; 0 without a reference.</summary>
    public long ReferenceRows { get; init; }

    /// <summary>Categories: how many occur only once in the reference, which predicts how often an unseen one will arrive.</summary>
    public int Singletons { get; init; }

    public required bool IsOutput { get; init; }

    /// <summary>Whether it is the output by which an anomaly model flags a row.</summary>
    public bool IsAnomalyFlag { get; init; }

    /// <summary>The Open Inference Protocol datatype.</summary>
    public required string Datatype { get; init; }

    /// <summary>Whether values are categories, not numbers.</summary>
    public required bool IsCategory { get; init; }

    /// <summary>The factor applied to raw numeric values before counting; 1/255 for image bytes.</summary>
    public double Scale { get; init; } = 1;

    /// <summary>Whether a row is represented by its largest element, which for probabilities is the confidence.</summary>
    public bool Largest { get; init; }

    /// <summary>The ascending, inclusive upper edges of all numeric bins but the last. Empty if not binned.</summary>
    public IReadOnlyList<double> Edges { get; init; } = [];

    /// <summary>The individually counted categories, followed by <see cref="Other"/> and <see cref="Unseen"/>.</summary>
    public IReadOnlyList<string> Categories { get; init; } = [];

    /// <summary>The bin of each of the reference's categories.</summary>
    public FrozenDictionary<string, int> CategoryBins { get; init; } =
        FrozenDictionary<string, int>.Empty;

    /// <summary>The individually counted categories, without their case and punctuation.</summary>
    internal FrozenSet<string> FoldedCategories { get; init; } = [];

    /// <summary>Whether all reference categories are known, so that an unknown one counts as unseen rather than other.</summary>
    public bool CategoriesComplete { get; init; }

    /// <summary>The reference counts by bin or category. Empty if there is nothing to compare with.</summary>
    public IReadOnlyList<long> Expected { get; init; } = [];

    /// <summary>The reference's fraction of missing values, or null without a reference.</summary>
    public double? ExpectedMissing { get; init; }

    /// <summary>A numeric feature's reference center: the median, or the mean as a fallback. Null disables outlier detection.</summary>
    public double? Center { get; init; }

    /// <summary>Numbers: the reference's spread, above 0: its interquartile range / 1.349, or its standard deviation where more than half of it is one value.</summary>
    public double? Spread { get; init; }

    /// <summary>Numbers: the reference's mean, after <see cref="Scale"/>.</summary>
    public double? Mean { get; init; }

    public int BinCount =>
        IsCategory ? Categories.Count
        : Edges.Count == 0 ? 0
        : Edges.Count + 1;

    /// <summary>The value that replaces a missing one of an integer input. Explanations use it, because the mean of IDs is an arbitrary ID.</summary>
    internal string? ImputedInteger { get; init; }

    /// <summary>
    /// Returns whether values repeat so rarely, as in free text or identifiers, that nearly all rows from the reference's own source
    /// would fall into the same bin as any other value. Distances then say nothing about drift.
    /// </summary>
    internal bool IsFreeText()
    {
        if (!IsCategory || Expected.Count < 2)
            return false;
        var rows = Expected.Sum();
        var unmatched = Singletons + (CategoriesComplete ? 0 : Expected[^2]);
        return rows > MinFreeTextRows && unmatched >= FreeTextFraction * rows;
    }

    /// <summary>Returns whether a rule covers this input or output: the rule names it, its column, or nothing.</summary>
    public bool IsMeasuredBy(AlertRule rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return rule.Feature is null
            || rule.Feature == Name
            || rule.Feature == Column
            || rule.Feature == DescribedInput;
    }

    /// <summary>Returns the first bin whose upper edge is at least the value.</summary>
    public int BinOf(double value)
    {
        var isSingle = Datatype == "FP32";

        // The two edges around a constant column's value round to the same float.
        if (isSingle && Edges.Count == 2 && (float)Edges[0] == value && (float)Edges[1] == value)
            return 1;

        var low = 0;
        var high = Edges.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            // Rounded like the value: 0.1f is above 0.1, which would move all rows of 0.1 to the next bin.
            if ((isSingle ? (float)Edges[middle] : Edges[middle]) < value)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }

    /// <summary>The bin of a category.</summary>
    public int BinOf(string category) =>
        CategoryBins.TryGetValue(category, out var bin) ? bin
        : CategoriesComplete ? Categories.Count - 1
        : Categories.Count - 2;

    /// <summary>Returns a bin's display label.</summary>
    public string Label(int bin)
    {
        if (IsCategory)
            return Categories[bin];

        var lower = bin == 0 ? "(-∞" : FormatEdge(Edges[bin - 1], "(", "[", isUpper: false);
        var upper = bin == Edges.Count ? "∞)" : FormatEdge(Edges[bin], "]", ")", isUpper: true);
        var isOneValue =
            bin > 0 && bin < Edges.Count && Math.BitIncrement(Edges[bin - 1]) == Edges[bin];
        return isOneValue ? $"[{Format(Edges[bin])}]" : $"{lower}, {upper}";
    }

    /// <summary>Returns the column as the incident detector sees it.</summary>
    /// <param name="isOpaque">Whether its values say nothing, even if they are neither identifiers nor free text.</param>
    internal SampledColumn ToSampled(bool isOpaque)
    {
        var name = Column ?? Name;
        return
            isOpaque
            || IsFreeText()
            || (IsCategory ? Categories.Count <= 2 : ColumnNameHints.IsIdentifier(name))
            ? new(name) { IsOpaque = true }
            : new(name) { Categories = IsCategory ? [.. Categories.SkipLast(2)] : [] };
    }

    /// <summary>Returns a category's code in <see cref="ToSampled"/>.</summary>
    internal int CodeOf(string category) =>
        !CategoryBins.ContainsKey(category)
        && FoldedCategories.Contains(SampledColumn.Fold(category))
            ? Categories.Count
            : BinOf(category);

    // An edge just below a value stands for "less than" that value.
    private string FormatEdge(double edge, string exact, string below, bool isUpper)
    {
        var next = Math.BitIncrement(edge);
        var isBelow = Invariant($"{next:R}").Length < Invariant($"{edge:R}").Length - 2;
        var number = Format(isBelow ? next + 0 : edge);
        var bracket = isBelow ? below : exact;
        return isUpper ? number + bracket : bracket + number;
    }

    private string Format(double value) =>
        IsDate
            ? DatasetDates.Format(
                (long)(value / TimeSpan.MicrosecondsPerSecond) * TimeSpan.MicrosecondsPerSecond
            )
            : Invariant($"{value:G6}");
}
