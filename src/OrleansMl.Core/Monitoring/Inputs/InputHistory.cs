using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Collects the reference rows from which a version's incident detector learns. Not thread-safe.</summary>
public sealed class InputHistory
{
    private const int ProbeRows = 512;

    private readonly SamplePlan _plan;
    private readonly DatasetManifest _dataset;
    private readonly DatasetColumn? _time;
    private readonly bool _canProbe;
    private readonly List<DatasetBatch> _batches = [];

    public InputHistory(SamplePlan plan, DatasetManifest dataset)
    {
        _plan = plan;
        _dataset = dataset;
        _time = dataset.Schema.FirstOrDefault(column =>
            column.Name == dataset.Splits.Time && column.Kind is not ColumnKind.Text
        );
        var needed = FindModelColumns(plan, dataset);
        _canProbe = needed is not null;
        Columns =
        [
            .. plan
                .Inputs.Select(input => input.Column)
                .Concat(needed ?? [])
                .Append(_time)
                .OfType<DatasetColumn>()
                .DistinctBy(column => column.Name),
        ];
    }

    /// <summary>The columns to read, those of the plan's inputs first.</summary>
    public IReadOnlyList<DatasetColumn> Columns { get; }

    /// <summary>Lists the rows to read, in order.</summary>
    public IEnumerable<(DatasetShard Shard, long Skip, long Take)> ListRanges()
    {
        var runs = HistorySample.Choose(_dataset.Shards.Sum(shard => shard.Rows), Columns.Count);
        var first = 0L;
        foreach (var shard in _dataset.Shards)
        {
            foreach (var run in runs)
            {
                var start = Math.Max(run.Start, first);
                var end = Math.Min(run.End, first + shard.Rows);
                if (start < end)
                    yield return (shard, start - first, end - start);
            }
            first += shard.Rows;
        }
    }

    public void Add(DatasetBatch batch) => _batches.Add(batch);

    /// <summary>Returns the detector, and the rows on which effects are estimated if the model is cheap to run.</summary>
    /// <exception cref="InvalidInputException">No rows were added.</exception>
    public (IncidentDetector Detector, EffectProbe? Probe) Build()
    {
        var count = _batches.Sum(batch => batch.Rows);
        if (count == 0)
            throw new InvalidInputException("It has no rows.");

        ColumnBatch[] values =
        [
            .. Columns.Select(
                (_, column) => ColumnBatch.Join(_batches.ConvertAll(batch => batch.Columns[column]))
            ),
        ];
        var times = Columns
            .Zip(values)
            .FirstOrDefault(each => each.First.Name == _time?.Name)
            .Second;
        int[] order = [.. Enumerable.Range(0, count).OrderBy(row => times?.NumberAt(row) ?? 0)];
        var detector = new IncidentDetector(
            [.. _plan.Inputs.Select(input => input.Sampled)],
            Encode(order)
        );
        if (!_canProbe)
            return (detector, null);

        var size = Math.Min(count, ProbeRows);
        int[] spread =
        [
            .. Enumerable.Range(0, size).Select(i => order[(int)((long)i * count / size)]),
        ];
        return (
            detector,
            new EffectProbe(
                _plan,
                Columns,
                Array.ConvertAll(values, column => Take(column, spread)),
                Encode(spread)
            )
        );

        double[][] Encode(int[] rows) =>
            [
                .. _plan.Inputs.Select(
                    (input, column) =>
                        Array.ConvertAll(rows, row => (double)input.Encode(values[column], row))
                ),
            ];
    }

    private static IReadOnlyList<DatasetColumn>? FindModelColumns(
        SamplePlan plan,
        DatasetManifest dataset
    )
    {
        try
        {
            var columns = DatasetInputs.Of(plan.Signature, dataset.Schema).Columns;
            var isCheap =
                !plan.Signature.Inputs.Any(input => input.Preprocessed)
                && columns.All(column =>
                    column.Shape.Count == 0
                    && column.Kind is not (ColumnKind.ImageFile or ColumnKind.Tensor)
                );
            return isCheap ? columns : null;
        }
        catch (InvalidInputException)
        {
            // The reference lacks one of the model's inputs.
            return null;
        }
    }

    private static ColumnBatch Take(ColumnBatch column, int[] rows)
    {
        return new()
        {
            Numbers = Pick(column.Numbers),
            Integers = Pick(column.Integers),
            Booleans = Pick(column.Booleans),
            Texts = Pick(column.Texts),
            Missing = Pick(column.Missing),
        };

        T[]? Pick<T>(T[]? all) => all is null ? null : Array.ConvertAll(rows, row => all[row]);
    }
}
