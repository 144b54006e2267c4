using System.Runtime.InteropServices;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>Collects the known columns of the rows that have a target. Not thread-safe.</summary>
public sealed class KnownReader(ForecastPlan plan)
{
    private readonly IReadOnlyList<KnownColumn> _columns = plan.Known ?? [];
    private readonly List<float>[] _bySplit =
    [
        [],
        [],
        [],
    ];

    /// <summary>The columns to read after those of the series.</summary>
    public IReadOnlyList<string> Columns => [.. _columns.Select(column => column.Input.Column)];

    /// <summary>Whether any row was read.</summary>
    internal bool HasRows => Array.Exists(_bySplit, values => values.Count > 0);

    /// <summary>Reads a batch's last columns, and returns the others, which end with the target.</summary>
    public DatasetBatch Take(DatasetBatch batch)
    {
        var first = batch.Columns.Count - _columns.Count;
        for (var row = 0; row < batch.Rows && _columns.Count > 0; row++)
        {
            if (SeriesReader.TargetOf(batch.Columns[first - 1], row) is null)
                continue;
            for (var i = 0; i < _columns.Count; i++)
                _bySplit[batch.Splits[row]].Add(_columns[i].Encode(batch.Columns[first + i], row));
        }
        return batch with { Columns = [.. batch.Columns.Take(first)] };
    }

    /// <summary>Adds a row that a caller sent, and returns its place.</summary>
    internal RowPlace Add(IReadOnlyDictionary<string, string?> row)
    {
        if (_columns.Count == 0)
            return default;

        var values = _bySplit[0];
        values.AddRange(
            _columns.Select(column => column.Encode(row.GetValueOrDefault(column.Input.Column)))
        );
        return new(Split: 0, values.Count / _columns.Count);
    }

    /// <summary>Returns <see cref="TimeSeries.Known"/> for the rows of a series' steps.</summary>
    internal float[] Gather(RowPlace[] rows)
    {
        if (!HasRows)
            return [];

        var width = _columns.Count;
        var values = new float[rows.Length * width];
        Array.Fill(values, float.NaN);
        foreach (var (step, row) in rows.Index().Where(each => each.Item != default))
            CollectionsMarshal
                .AsSpan(_bySplit[row.Split])
                .Slice((row.Number - 1) * width, width)
                .CopyTo(values.AsSpan(step * width));
        return values;
    }
}
