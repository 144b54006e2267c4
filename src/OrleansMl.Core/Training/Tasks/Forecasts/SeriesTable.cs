using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>The series of a dataset version. Immutable.</summary>
/// <param name="Series">The series by key, in the dataset's order.</param>
/// <param name="Problems">By key, why a series cannot be placed on the grid.</param>
public sealed record SeriesTable(
    IReadOnlyDictionary<string, TimeSeries> Series,
    IReadOnlyDictionary<string, string> Problems
)
{
    /// <summary>The most steps of all series together, gaps included. A serving silo keeps 8 bytes for each.</summary>
    public const int MaxSteps = 20_000_000;

    private const char Separator = '\u001f';

    /// <summary>The latest grid index of any series.</summary>
    public long Last { get; } = Series.Values.Select(series => series.Last).DefaultIfEmpty().Max();

    /// <summary>The steps of all series together.</summary>
    public long Steps { get; } = Series.Values.Sum(series => (long)series.Values.Length);

    /// <summary>What building the table did to the rows.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The mean of all series at each step, which stands in for a new series.</summary>
    internal TimeSeries Average => field ??= MeanOf((value, _) => value);

    /// <summary>The mean distance of the series from <see cref="Average"/>.</summary>
    internal TimeSeries Deviation =>
        field ??= MeanOf((value, step) => Math.Abs(value - Average.Values[step]));

    /// <summary>Joins the values of the series columns.</summary>
    public static string KeyOf(IEnumerable<string> values) =>
        string.Join(Separator, values.Select(value => ValueText.Normalize(value)));

    /// <summary>Returns the values of the series columns.</summary>
    public static string[] PartsOf(string key) => key.Length == 0 ? [] : key.Split(Separator);

    /// <summary>Names a series at the start of a sentence.</summary>
    internal static string Describe(string key) =>
        key.Length == 0 ? "The series" : $"The series '{string.Join(", ", PartsOf(key))}'";

    private TimeSeries MeanOf(Func<double, long, double> term)
    {
        var first = Math.Max(Series.Values.Min(series => series.First), Last - MaxSteps);
        var (sums, counts) = (new double[Last - first + 1], new int[Last - first + 1]);
        foreach (var series in Series.Values)
        {
            for (var index = Math.Max(first, series.First); index <= series.Last; index++)
            {
                if (series.Values[index - series.First] is not double.NaN and var value)
                {
                    sums[index - first] += term(value, index - first);
                    counts[index - first]++;
                }
            }
        }
        return new TimeSeries("", first, [.. sums.Zip(counts, (sum, count) => sum / count)]);
    }
}
