using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Core.Validation;

/// <summary>A column as its values before make it counted: into bins or categories, with what lies beyond its bounds apart.</summary>
internal sealed class CheckedColumn
{
    private const int Bins = 10;
    private const int TellingValues = 50;

    /// <summary>So many times the whole range beyond its ends lies no value by chance.</summary>
    private const double FarRanges = 10;

    /// <summary>The range of some thousand normal values, in standard deviations.</summary>
    private const double UsualDeviations = 7;

    private const double MicrosecondsPerYear = 366 * 24 * 3600 * 1e6;

    private readonly HashSet<string>? _known;

    public CheckedColumn(
        DatasetColumn column,
        ColumnStatistics statistics,
        ColumnExpectation expected
    )
    {
        (Column, Statistics, Expected) = (column, statistics, expected);
        var profile = ProfileBuilder.OfColumn(column, statistics, Bins);
        if (
            !profile.IsCategory
            && profile.Edges.Count > 0
            && statistics is { Minimum: { } least, Maximum: { } most }
        )
        {
            // What lies beyond all values before has bins of its own.
            profile = profile with
            {
                Edges =
                [
                    .. profile.Edges.Prepend(Math.BitDecrement(least)).Append(most).Distinct(),
                ],
            };
            var range = Math.Max(most - least, double.Epsilon);
            (Least, Most) = (expected.Least ?? least, expected.Most ?? most);
            // A long tail, as of incomes or towns, brings values far beyond all before.
            var tail = statistics.StandardDeviation is > 0 and var deviation
                ? range / deviation / UsualDeviations
                : 1;
            // Dates go on by themselves.
            var far = Math.Max(
                FarRanges * range * Math.Clamp(tail * tail, 1, FarRanges),
                column.Kind is ColumnKind.Date ? MicrosecondsPerYear : 0
            );
            // What never was negative has no tail there: -999 stands for a missing value.
            var below =
                least >= 0
                && statistics.Count >= TellingValues
                && column.Kind is not ColumnKind.Date
                    ? Math.Min(0, least - range)
                    : least - far;
            // What a document allows is not far.
            (FarBelow, FarAbove) = (
                Math.Min(Least, Math.Max(below, least - far)),
                Math.Max(Most, most + far)
            );
        }
        Profile = profile;
        if (
            expected.Values.Count == 0
            && column.Kind is ColumnKind.Text
            && profile.CategoriesComplete
        )
            _known = [.. statistics.Values.Select(value => value.Value)];
    }

    public DatasetColumn Column { get; }

    /// <summary>Of the rows before.</summary>
    public ColumnStatistics Statistics { get; }

    public ColumnExpectation Expected { get; }

    public FeatureProfile Profile { get; }

    public bool IsCategory => Profile.IsCategory;

    /// <summary>Whether single values are read from rows; images and vectors are known by their statistics alone.</summary>
    public bool IsSingle =>
        Column.Kind is not (ColumnKind.Image or ColumnKind.ImageFile or ColumnKind.Vector);

    public double Least { get; } = double.NegativeInfinity;

    public double Most { get; } = double.PositiveInfinity;

    /// <summary>Below it a single number is an anomaly.</summary>
    public double FarBelow { get; } = double.NegativeInfinity;

    /// <summary>Above it a single number is an anomaly.</summary>
    public double FarAbove { get; } = double.PositiveInfinity;

    /// <summary>Whether a string occurred in the earlier rows; true when they are not all known, or when the document lists the allowed values.</summary>
    public bool Knows(string value) => _known?.Contains(value) ?? true;

    /// <summary>A number, or a category's bin, as people read it; null for NaN.</summary>
    public string? Show(double value) =>
        double.IsNaN(value) ? null
        : IsCategory ? Profile.Label((int)value)
        : Column.Kind is ColumnKind.Date ? DatasetDates.Format((long)value)
        : $"{value}";

    /// <summary>A row's value as a number; NaN where there is none.</summary>
    public static double NumberOf(ColumnBatch values, int row) =>
        values.Missing?[row] == true ? double.NaN
        : values.Numbers is { } numbers ? numbers[row]
        : values.Integers is { } integers ? integers[row]
        : values.Booleans is { } flags ? (flags[row] ? 1 : 0)
        : double.NaN;

    /// <summary>A row's value as this column spells its categories, whatever kind the row's own column is; null where there is none.</summary>
    /// <param name="column">The row's column.</param>
    /// <param name="values">Its values.</param>
    /// <param name="row">The row.</param>
    public string? TextOf(DatasetColumn column, ColumnBatch values, int row)
    {
        var text = values.Numbers is { } numbers
            ? (double.IsNaN(numbers[row]) ? null : $"{numbers[row]}")
            : CategoryText.Of(column, values, row);
        // Truth values are counted as such, whatever their words.
        return text is null || Column.Kind is not ColumnKind.Boolean ? text
            : values.Booleans is { } flags ? CategoryText.Of(null, flags[row])
            : text == CategoryText.Of(Column, value: true) ? "true"
            : text == CategoryText.Of(Column, value: false) ? "false"
            : text;
    }
}
