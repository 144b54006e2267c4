using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring;
using static System.FormattableString;

namespace OrleansMl.Core.Validation;

/// <summary>A column's bins or categories and its bounds, derived from the reference rows. Out-of-range values are counted separately.</summary>
internal sealed class CheckedColumn
{
    private const int Bins = 10;

    private readonly HashSet<string>? _known;

    public CheckedColumn(
        DatasetColumn column,
        ColumnStatistics statistics,
        ColumnExpectation expected
    )
    {
        Column = column;
        Statistics = statistics;
        Expected = expected;
        var profile = ProfileBuilder.OfColumn(column, statistics, Bins);
        if (
            !profile.IsCategory
            && profile.Edges.Count > 0
            && statistics is { Minimum: { } least, Maximum: { } most }
        )
        {
            // Values outside the reference range get their own bins.
            profile = profile with
            {
                Edges =
                [
                    .. profile.Edges.Prepend(Math.BitDecrement(least)).Append(most).Distinct(),
                ],
            };
            Least = expected.Least ?? least;
            Most = expected.Most ?? most;
            // Values within the configured bounds are never outliers.
            var plausible = PlausibleRanges.Of(statistics, column.Kind is ColumnKind.Date)!;
            FarBelow = Math.Min(Least, plausible.Low);
            FarAbove = Math.Max(Most, plausible.High);
        }
        Profile = profile;
        var isOpaque =
            !IsSingle || column.Kind is ColumnKind.Date || expected.Moves || expected.Unique;
        Sampled = profile.ToSampled(isOpaque);
        if (
            expected.Values.Count == 0
            && column.Kind is ColumnKind.Text
            && profile.CategoriesComplete
        )
            _known = [.. statistics.Values.Select(value => value.Value)];
    }

    public DatasetColumn Column { get; }

    /// <summary>The statistics of the reference rows.</summary>
    public ColumnStatistics Statistics { get; }

    public ColumnExpectation Expected { get; }

    public FeatureProfile Profile { get; }

    /// <summary>The column as the incident detector sees it.</summary>
    public SampledColumn Sampled { get; }

    public bool IsCategory => Profile.IsCategory;

    /// <summary>Whether the column is scalar. Images and vectors are checked by their statistics only.</summary>
    public bool IsSingle =>
        Column.Kind
            is not (
                ColumnKind.Image
                or ColumnKind.ImageFile
                or ColumnKind.Vector
                or ColumnKind.Tensor
            );

    public double Least { get; } = double.NegativeInfinity;

    public double Most { get; } = double.PositiveInfinity;

    /// <summary>A single value below this bound is an anomaly.</summary>
    public double FarBelow { get; } = double.NegativeInfinity;

    /// <summary>A single value above this bound is an anomaly.</summary>
    public double FarAbove { get; } = double.PositiveInfinity;

    /// <summary>Whether a string occurred in the earlier rows; true when they are not all known, or when the document lists the allowed values.</summary>
    public bool Knows(string value) => _known?.Contains(value) ?? true;

    /// <summary>Formats a number or category bin for display; null for NaN.</summary>
    public string? Show(double value) =>
        double.IsNaN(value) ? null
        : IsCategory ? Profile.Label((int)value)
        : Column.Kind is ColumnKind.Date ? DatasetDates.Format((long)value)
        : Invariant($"{value}");

    /// <summary>Reads a row's value in this column's category spelling, regardless of the source column's kind; null if missing.</summary>
    /// <param name="column">The row's column.</param>
    public string? TextOf(DatasetColumn column, ColumnBatch values, int row)
    {
        var text = values.Numbers is { } numbers
            ? (double.IsNaN(numbers[row]) ? null : Invariant($"{numbers[row]}"))
            : CategoryText.Of(column, values, row);
        // Normalize booleans regardless of their spelling.
        return text is null || Column.Kind is not ColumnKind.Boolean ? text
            : values.Booleans is { } flags ? CategoryText.Of(null, flags[row])
            : text == CategoryText.Of(Column, value: true) ? "true"
            : text == CategoryText.Of(Column, value: false) ? "false"
            : text;
    }
}
