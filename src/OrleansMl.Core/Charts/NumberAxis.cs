using System.Globalization;

namespace OrleansMl.Core.Charts;

/// <summary>A linear or logarithmic axis with labeled marks at round values.</summary>
/// <param name="Place">Maps a value to its coordinate, which is not finite if the axis cannot show the value.</param>
/// <param name="Marks">The marks' coordinates and labels.</param>
public sealed record NumberAxis(
    Func<double, double> Place,
    IReadOnlyList<(double Place, string Label)> Marks
)
{
    private const int MaxLogMarks = 7;

    public static NumberAxis Linear(
        IEnumerable<double> values,
        double from,
        double to,
        int marks,
        (double Min, double Max)? range = null
    )
    {
        var scale = new ChartScale(values, from, to, marks, range);
        return Of(scale, scale.Marks, scale.Label);
    }

    /// <summary>Creates a linear axis that has no fractional marks if all values are integers: there is no epoch 2.5.</summary>
    public static NumberAxis LinearOrInteger(
        IReadOnlyList<double> values,
        double from,
        double to,
        int marks
    )
    {
        var scale = new ChartScale(values, from, to, marks);
        if (scale.Step >= 1 || values.Count == 0 || !values.All(double.IsInteger))
            return Of(scale, scale.Marks, scale.Label);

        var integers = scale.Marks.Where(mark =>
            Math.Abs(mark - Math.Round(mark)) < scale.Step / 100
        );
        return Of(scale, integers, mark => $"{Math.Round(mark) + 0:0}");
    }

    public static NumberAxis Logarithmic(IReadOnlyList<double> values, double from, double to)
    {
        var shown = values
            .Where(value => value > 0 && double.IsFinite(value))
            .DefaultIfEmpty(1)
            .ToList();
        var min = Math.Log10(shown.Min());
        var max = Math.Log10(shown.Max());
        var firstDecade = (int)Math.Floor(min) - 1;
        double[] factors = max - min > 2 ? [1] : [1, 2, 5];
        var round = Enumerable
            .Range(firstDecade, (int)Math.Ceiling(max) - firstDecade + 2)
            .SelectMany(decade => factors.Select(factor => decade + Math.Log10(factor)))
            .ToList();

        var first = round.FindLastIndex(mark => mark <= min + 1e-9);
        var last = Math.Max(first + 1, round.FindIndex(mark => mark >= max - 1e-9));
        var stride = ((last - first) / MaxLogMarks) + 1;
        return new NumberAxis(
            value => PlaceOf(Math.Log10(value)),
            [
                .. round[first..(last + 1)]
                    .Where((_, i) => i % stride == 0)
                    .Select(mark => (PlaceOf(mark), Label(Math.Pow(10, mark)))),
            ]
        );

        double PlaceOf(double logarithm) =>
            from + ((logarithm - round[first]) / (round[last] - round[first]) * (to - from));
    }

    private static NumberAxis Of(
        ChartScale scale,
        IEnumerable<double> marks,
        Func<double, string> label
    ) =>
        new(scale.ToCoordinate, [.. marks.Select(mark => (scale.ToCoordinate(mark), label(mark)))]);

    private static string Label(double mark) =>
        mark.ToString(mark is > 9e-5 and < 9e4 ? "0.####" : "0e0", CultureInfo.InvariantCulture);
}
