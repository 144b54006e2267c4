using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Core.Serving.Forecasts;

/// <summary>The observations of one series that a caller sent. Each version encodes their known columns in its own way.</summary>
/// <param name="times">Each observation's time on the grid's clock.</param>
public sealed class SentObservations(string key, long[] times, IReadOnlyList<SeriesValue> values)
{
    // An object with a short string, or a dictionary's entry.
    private const int BytesPerValue = 100;

    /// <summary>The approximate memory of the observations.</summary>
    public long Bytes => values.Sum(each => (1L + (each.Known?.Count ?? 0)) * BytesPerValue);

    /// <summary>Places the observations on a version's grid.</summary>
    /// <exception cref="Contracts.InvalidInputException">A known value does not fit its column.</exception>
    public SeriesTable ToTable(ForecastPlan plan)
    {
        var reader = new SeriesReader(plan);
        foreach (var (time, each) in times.Zip(values))
            reader.Add(key, time, each.Value, each.Known);
        return reader.ToTable(plan.Grid!);
    }
}
