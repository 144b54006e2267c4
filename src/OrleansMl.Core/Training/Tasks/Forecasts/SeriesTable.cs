using System.IO.Hashing;
using System.Text;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>The series of a dataset version. Immutable.</summary>
/// <param name="Series">The series by key, in the dataset's order.</param>
/// <param name="Problems">By key, why a series cannot be placed on the grid.</param>
public sealed record SeriesTable(
    IReadOnlyDictionary<string, TimeSeries> Series,
    IReadOnlyDictionary<string, string> Problems,
    TimeGrid Grid
)
{
    /// <summary>The most steps of all series together, gaps included. A serving silo keeps 8 bytes for each.</summary>
    public const int MaxSteps = 20_000_000;

    private const char Separator = '\u001f';

    private int _scaleSeason;

    /// <summary>The latest grid index of any series.</summary>
    public long Last { get; } = Series.Values.Select(series => series.Last).DefaultIfEmpty().Max();

    /// <summary>The steps of all series together.</summary>
    public long Steps { get; } = Series.Values.Sum(series => (long)series.Values.Length);

    /// <summary>What building the table did to the rows.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The caveats for forecasts by series, and under null those for all series.</summary>
    public ILookup<string?, SeriesNote> Caveats { get; init; } =
        Array.Empty<SeriesNote>().ToLookup(note => note.Key);

    /// <summary>The fraction of the rows that did not get a step of their own.</summary>
    internal double MisfitFraction { get; init; }

    /// <summary>The mean of all series at each step, which stands in for a new series.</summary>
    internal TimeSeries Average => field ??= MeanOf((value, _) => value);

    /// <summary>The mean distance of the series from <see cref="Average"/>.</summary>
    internal TimeSeries Deviation =>
        field ??= MeanOf((value, step) => Math.Abs(value - Average.Values[step]));

    /// <summary>Returns the caveats for a series' forecasts as one text, which is empty if there are none.</summary>
    public string NoteOn(string key) =>
        Caveats.Count == 0
            ? ""
            : string.Join(
                ' ',
                Caveats[null]
                    .Concat(Caveats[key])
                    .Where(note => note is { IsRoutine: false, IsForNextSteps: false })
                    .Select(note => note.Text)
            );

    /// <summary>Returns the table with more caveats.</summary>
    internal SeriesTable With(IEnumerable<SeriesNote> notes) =>
        this with
        {
            Caveats = Caveats.SelectMany(each => each).Concat(notes).ToLookup(note => note.Key),
        };

    /// <summary>Hashes a key, which may identify a person, for storage.</summary>
    public static ulong HashOf(string key) => XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(key));

    /// <summary>Returns MASE's season. It is detected in the data and never configured, so that all versions have the same scale.</summary>
    public int FindScaleSeason()
    {
        if (_scaleSeason == 0)
            _scaleSeason = SeasonDetection.Find(
                [.. Series.Values.Select(series => series.Until(series.Last))],
                Grid
            )[0];
        return _scaleSeason;
    }

    /// <summary>Returns MASE's divisor: a series' mean absolute seasonal change up to a grid index. Null if it is 0 or undefined.</summary>
    public double? ScaleOf(string key, long origin)
    {
        if (!Series.TryGetValue(key, out var series) || origin < series.First)
            return null;

        var scale = SeriesMath.MeanChange(
            series.Until(Math.Min(origin, series.Last)).Span,
            FindScaleSeason()
        );
        return scale > 0 ? scale : null;
    }

    /// <summary>Returns the grid index of the first test row; null if there is none. The series must have their rows.</summary>
    public long? FindTestStart() =>
        Series.Values.Min(series =>
            Array.FindIndex(series.Rows, row => row.Split == RowPlace.Test) is >= 0 and var position
                ? series.First + position
                : (long?)null
        );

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
        var sums = new double[Last - first + 1];
        var counts = new int[Last - first + 1];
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
