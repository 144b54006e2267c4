using System.Globalization;
using OrleansMl.Core.Reports.Rendering;

namespace OrleansMl.Console.Charts;

/// <summary>A linear or logarithmic axis with labeled marks at round values.</summary>
/// <param name="Place">Maps a value to its coordinate, which is not finite if the axis cannot show the value.</param>
/// <param name="Marks">The marks' coordinates and labels.</param>
internal sealed record NumberAxis(
    Func<double, double> Place,
    IReadOnlyList<(double Place, string Label)> Marks
)
{
    private const int MaxLogMarks = 7;

    public static NumberAxis Linear(IReadOnlyList<double> values, double from, double to, int marks)
    {
        var scale = new ChartScale(values, from, to, marks);

        // There is no step 2.5 and no depth 2.5.
        var skipsFractions =
            scale.Step < 1 && values.Count > 0 && values.All(value => double.IsInteger(value));
        return new NumberAxis(
            scale.Place,
            [
                .. scale
                    .Marks.Where(mark =>
                        !skipsFractions || Math.Abs(mark - Math.Round(mark)) < scale.Step / 100
                    )
                    .Select(mark =>
                        (
                            scale.Place(mark),
                            skipsFractions ? $"{Math.Round(mark) + 0:0}" : scale.Label(mark)
                        )
                    ),
            ]
        );
    }

    public static NumberAxis Logarithmic(IReadOnlyList<double> values, double from, double to)
    {
        var shown = values
            .Where(value => value > 0 && double.IsFinite(value))
            .DefaultIfEmpty(1)
            .ToList();
        var (min, max) = (Math.Log10(shown.Min()), Math.Log10(shown.Max()));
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

    private static string Label(double mark) =>
        mark.ToString(mark is > 9e-5 and < 9e4 ? "0.####" : "0e0", CultureInfo.InvariantCulture);
}
