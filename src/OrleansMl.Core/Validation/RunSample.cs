using OrleansMl.Core.Incidents;

namespace OrleansMl.Core.Validation;

/// <summary>Keeps the rows that <see cref="HistorySample"/> chooses, for the incident detector. Not thread-safe.</summary>
/// <param name="rows">The expected row count.</param>
internal sealed class RunSample(int columns, long rows)
{
    private readonly IReadOnlyList<(long Start, long End)> _runs = HistorySample.Choose(
        rows,
        columns
    );
    private readonly List<double>[] _values =
    [
        .. Enumerable.Range(0, columns).Select(_ => new List<double>()),
    ];
    private long _position;
    private int _run;

    /// <summary>Offers a row to the sample. Call for every row.</summary>
    public void Offer(ReadOnlySpan<double> values)
    {
        var position = _position++;
        while (_run < _runs.Count && position >= _runs[_run].End)
            _run++;
        if (_run == _runs.Count || position < _runs[_run].Start)
            return;

        for (var i = 0; i < values.Length; i++)
            _values[i].Add(values[i]);
    }

    public double[][] ToColumns() => Array.ConvertAll(_values, column => column.ToArray());
}
