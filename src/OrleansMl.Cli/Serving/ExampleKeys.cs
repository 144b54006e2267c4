using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Cli.Serving;

/// <summary>Reads the group and the time of evaluated rows, from the columns that the version's training knew.</summary>
internal sealed class ExampleKeys(Evaluation? training)
{
    private readonly RowGroupsAndTimes _keys = new();

    /// <summary>The distinct times as written, in order of appearance, each with its value if it can be parsed.</summary>
    private readonly OrderedDictionary<string, double?> _times = [];

    public void Add(ScoredExample example)
    {
        double? place = null;
        if (Read(example, training?.TimeColumn) is { } time)
        {
            if (!_times.ContainsKey(time))
                _times.Add(time, Parse(time));
            place = _times.IndexOf(time);
        }
        _keys.Add(Read(example, training?.GroupColumn), place);
    }

    /// <summary>Returns the dependence between the rows. Times in a local format, such as 03.01.2024, are ordered as they first appear.</summary>
    public RowDependence ToDependence()
    {
        var dependence = _keys.ToDependence();
        if (dependence.Times is not { } places || _times.ContainsValue(null))
            return dependence;

        return dependence with
        {
            Times =
            [
                .. places.Select(place =>
                    double.IsNaN(place) ? place : _times.GetAt((int)place).Value!.Value
                ),
            ],
        };
    }

    private static string? Read(ScoredExample example, string? column) =>
        column is not null
        && example.Values is { } values
        && values.TryGetProperty(column, out var value)
        && value.ValueKind is JsonValueKind.String
        && value.GetString() is { Length: > 0 } text
            ? text
            : null;

    private static double? Parse(string time)
    {
        if (DatasetDates.TryParse(time, out var microseconds))
            return microseconds;
        return double.TryParse(
            time,
            NumberStyles.Float,
            CultureInfo.InvariantCulture,
            out var number
        )
            ? number
            : null;
    }
}
