namespace OrleansMl.Core.Training.Metrics.Intervals;

/// <summary>Collects the group and the time of rows as they are evaluated. Not thread-safe.</summary>
public sealed class RowGroupsAndTimes
{
    private readonly Dictionary<string, int> _numbers = [];
    private readonly List<double> _groups = [];
    private readonly List<double> _times = [];

    /// <summary>Adds a row. Either value is null when the row lacks it.</summary>
    public void Add(string? group, double? time)
    {
        if (group is not null)
            _numbers.TryAdd(group, _numbers.Count);
        _groups.Add(group is null ? double.NaN : _numbers[group]);
        _times.Add(time ?? double.NaN);
    }

    /// <summary>Returns the dependence between the rows so far.</summary>
    public RowDependence ToDependence() =>
        new()
        {
            Groups = _numbers.Count > 0 ? _groups : null,
            Times = _times.Exists(double.IsFinite) ? _times : null,
        };
}
