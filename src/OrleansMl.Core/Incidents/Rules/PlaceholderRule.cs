using OrleansMl.Core.Numerics;
using static System.FormattableString;
using static OrleansMl.Core.Incidents.Rules.ColumnValues;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>
/// Finds a sentinel value: the mode of the values that lie more than the history's range outside that range. Real outliers scatter, so the
/// mode must make up nearly all of them, and be absurd by its sign or its size. A conventional code such as -999 counts from a single row,
/// if the column has never been negative.
/// </summary>
internal sealed class PlaceholderRule : IGapRule
{
    private const int AbsurdFactor = 10;
    private const double MinFractionOfRows = 0.01;
    private const double MinFractionOfFar = 0.95;

    // A count can be -1, and a large positive code can be a real amount.
    public static bool IsCommonPlaceholder(double value) => value < -1 && Sentinels.Include(value);

    public Incident? Find(ColumnValues values)
    {
        if (values.Column.IsCategory || values.Limits.Blocks.Count == 0)
            return null;

        var history = values.History;
        var lowest = history.Sorted[0];
        var highest = history.Sorted[^1];
        var far = Array.FindAll(values.Sorted, value =>
            value < lowest - history.Range
            || value > highest + history.Range
            || IsConventional(value)
        );
        if (far.Length == 0)
            return null;

        var (value, count) = far.CountBy(each => each).MaxBy(pair => pair.Value);
        var isAbsurd =
            (value < 0 && lowest >= 0)
            || Math.Abs(value) > AbsurdFactor * Math.Max(-lowest, highest);
        var repeats =
            count >= Math.Max(2, MinFractionOfRows * values.Rows)
            && count >= MinFractionOfFar * far.Length;
        if (!IsConventional(value) && !(isAbsurd && repeats && history.Distinct.Length > 1))
            return null;

        var fraction = (double)count / values.Rows;
        var text = Invariant(
            $"{values.Name} contains {value:G7} in {Percent(fraction)} of the rows, far outside its earlier values: is it a placeholder for missing values?"
        );
        var replay = Replays.Replace(values.Index, fraction, value);
        return values.Report(IncidentCause.Placeholder, fraction, text, replay) with
        {
            IsCertain = true,
            Value = value,
        };

        bool IsConventional(double each) => lowest >= 0 && IsCommonPlaceholder(each);
    }
}
