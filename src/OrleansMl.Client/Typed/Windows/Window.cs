using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Windows;

/// <summary>A checked <see cref="WindowFeature{TRow}"/>.</summary>
/// <param name="Duration">The length as a feature view spells it, such as <c>30d</c>.</param>
internal sealed record Window(
    RowMember By,
    TimeSpan Length,
    string Duration,
    WindowAggregation Aggregation,
    RowMember? Value
)
{
    // A topic keeps its events for ten years at most.
    private const int MaxDays = 3_600;
    private const int MaxCount = 999_999;

    private static readonly (char Unit, long Ticks)[] Units =
    [
        ('d', TimeSpan.TicksPerDay),
        ('h', TimeSpan.TicksPerHour),
        ('m', TimeSpan.TicksPerMinute),
        ('s', TimeSpan.TicksPerSecond),
    ];

    public string Function => $"{Aggregation}".ToLowerInvariant();

    /// <summary>The input's name, such as <c>CustomerId_sum_Total_30d</c>.</summary>
    public string Name =>
        string.Join('_', new[] { By.Column, Function, Value?.Column, Duration }.OfType<string>());

    /// <param name="option">The feature's place in the options, for errors.</param>
    /// <exception cref="InvalidInputException">The feature is invalid, or would reveal the label.</exception>
    public static Window Of<TRow>(string option, WindowFeature<TRow> feature, RowMember? label)
    {
        ArgumentNullException.ThrowIfNull(feature);
        var by = ColumnRoles.Select(
            $"{option}.By",
            feature.By,
            label,
            "a string, enum, GUID or integer",
            ColumnKind.Text,
            ColumnKind.Integer
        );
        var value = feature switch
        {
            _ when !Enum.IsDefined(feature.Aggregation) => throw new InvalidInputException(
                $"{option}.Aggregation: expected one of {string.Join(", ", Enum.GetNames<WindowAggregation>())}, got {feature.Aggregation}."
            ),
            { Aggregation: WindowAggregation.Count, Value: null } => null,
            { Aggregation: WindowAggregation.Count } => throw new InvalidInputException(
                $"{option}: Count takes no Value, got '{feature.Value}'. Use Sum to count the rows in which a bool is true."
            ),
            { Value: null } => throw new InvalidInputException(
                $"{option}: {feature.Aggregation} needs a Value, as in 'row => row.Total'."
            ),
            { Aggregation: WindowAggregation.Distinct } => ColumnRoles.SelectValue(
                $"{option}.Value",
                feature.Value,
                label
            ),
            _ => ColumnRoles.Select(
                $"{option}.Value",
                feature.Value,
                label,
                "a number or a bool",
                ColumnKind.Number,
                ColumnKind.Integer,
                ColumnKind.Boolean
            ),
        };
        return new(by, feature.Length, Format(option, feature.Length), feature.Aggregation, value);
    }

    private static string Format(string option, TimeSpan length)
    {
        var (unit, ticks) = Array.Find(Units, each => length.Ticks % each.Ticks == 0);
        return ticks > 0 && length.Ticks / ticks is > 0 and <= MaxCount && length.Days <= MaxDays
            ? Invariant($"{length.Ticks / ticks}{unit}")
            : throw new InvalidInputException(
                Invariant(
                    $"{option}.Length: expected 1 to {MaxCount:N0} whole seconds, minutes, hours or days, and at most {MaxDays:N0} days, got {length}."
                )
            );
    }
}
