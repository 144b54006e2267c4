using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>One way in which a model sees an input column: its value, the weekday of a date, or the words of a text.</summary>
/// <param name="Subject">How a message refers to it, such as <c>the weekday of input 'closed'</c>.</param>
/// <param name="Values">Each sampled row's value; NaN if it is missing.</param>
/// <param name="IsOrdered">Whether the order of the values means something.</param>
/// <param name="Format">Formats a row's value for a message.</param>
internal sealed record InputView(
    string Subject,
    double[] Values,
    bool IsOrdered,
    Func<int, string> Format
)
{
    /// <summary>A column with at most this many distinct values cannot identify rows.</summary>
    public const int FewValues = 32;

    public int DistinctValues { get; } = Values.Distinct().Count();

    /// <summary>Returns the views of a column that don't depend on the target.</summary>
    public static IEnumerable<InputView> Of(DatasetColumn column, RowSample sample)
    {
        if (
            column.Kind
            is ColumnKind.Image
                or ColumnKind.ImageFile
                or ColumnKind.Vector
                or ColumnKind.Tensor
        )
            yield break;

        var subject = SubjectOf(column);
        var values = sample.Values(column);
        yield return new InputView(subject, values, column.Kind is not ColumnKind.Text, row =>
            sample.Format(column, row)
        );
        if (column.Kind is not ColumnKind.Date)
            yield break;

        yield return DatePart("month", date => date.Month);
        yield return DatePart("ISO weekday", date => (((int)date.DayOfWeek + 6) % 7) + 1);
        yield return DatePart("hour", date => date.Hour);

        InputView DatePart(string name, Func<DateTime, int> part)
        {
            var parts = Array.ConvertAll(values, value =>
                value >= DatasetDates.Earliest && value < DatasetDates.Latest
                    ? part(DateTime.UnixEpoch.AddTicks((long)value * TimeSpan.TicksPerMicrosecond))
                    : double.NaN
            );
            return new InputView($"the {name} of {subject}", parts, IsOrdered: false, row =>
                Invariant($"{parts[row]}")
            );
        }
    }

    public static string SubjectOf(DatasetColumn column) =>
        column.Feature is { } feature
            ? $"feature '{column.Name}' of view {feature.View}"
            : $"input '{column.Name}'";
}
