using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>
/// Draws the rows that a detector is fitted on, the same on every silo. The threshold is calibrated on the dataset's held-out splits,
/// which also differ from the reference by time or group where the dataset was split so. Not thread-safe.
/// </summary>
public sealed class DistanceSample
{
    private const int MaxReferenceRows = 2_000;
    private const int MinHeldOutTarget = 2_000;
    private const int MaxShards = 32;
    private const long MaxElements = 32_000_000;

    // With fewer held-out rows, some of the reference split calibrate too.
    private const int EnoughHeldOutRows = 200;

    private readonly DistancePlan _plan;
    private readonly DatasetInputs _inputs;
    private readonly byte _split;
    private readonly double _referenceRate;
    private readonly double _borrowedRate;
    private readonly double _heldOutRate;
    private readonly List<IReadOnlyList<InferenceTensor>> _reference = [];
    private readonly List<IReadOnlyList<InferenceTensor>> _heldOut = [];
    private SplitMix64 _random = new(0);

    /// <summary>Prepares to sample a plan's dataset.</summary>
    /// <exception cref="InvalidInputException">A column cannot be converted to its input.</exception>
    public DistanceSample(DistancePlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        _plan = plan;
        _inputs = DatasetInputs.Of(
            new ModelSignature { Inputs = [.. plan.Inputs.Select(i => i.Signature)], Outputs = [] },
            plan.Dataset.Schema
        );
        if (!DatasetSplits.TryParse(plan.Split, out _split))
            throw new InvalidInputException(
                $"Expected the name of a dataset split (train, validation or test), got '{plan.Split}'."
            );

        var all = plan.Dataset.Shards;
        var count = Math.Min(all.Count, MaxShards);
        Shards =
        [
            .. Enumerable.Range(0, count).Select(i => all[(int)((long)i * all.Count / count)]),
        ];

        var read = (double)Shards.Sum(shard => shard.Rows) / Math.Max(1, plan.Dataset.Rows);
        var own = read * RowsWhere(split => split == plan.Split);
        var others = read * RowsWhere(split => split != plan.Split);
        var width = Columns.Sum(column => column.Shape.Aggregate(1L, (a, b) => a * b));
        var affordable = Math.Max(EnoughHeldOutRows, MaxElements / width);

        // About ten held-out rows should lie beyond the threshold.
        var heldOut = Math.Min(affordable, Math.Max(MinHeldOutTarget, 10 / plan.FalsePositiveRate));
        _heldOutRate = heldOut / Math.Max(1, others);
        _borrowedRate = others < EnoughHeldOutRows ? Math.Min(0.3, heldOut / Math.Max(1, own)) : 0;
        _referenceRate = Math.Min(affordable, MaxReferenceRows) / Math.Max(1, own);
    }

    /// <summary>The shards to read, in order, spread over the dataset.</summary>
    public IReadOnlyList<DatasetShard> Shards { get; }

    /// <summary>The rows sampled so far.</summary>
    public DistanceRows Rows => new(_reference, _heldOut);

    /// <summary>The columns to read.</summary>
    public IReadOnlyList<DatasetColumn> Columns => _inputs.Columns;

    /// <summary>Samples the next batch. Rows that the model would reject are skipped, since they are never monitored either.</summary>
    public void Add(DatasetBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        List<int> reference = [];
        List<int> heldOut = [];
        for (var row = 0; row < batch.Rows; row++)
        {
            var isOwn = batch.Splits[row] == _split;
            var draw = _random.NextDouble();
            if (draw < (isOwn ? _borrowedRate : _heldOutRate))
                heldOut.Add(row);
            else if (isOwn && draw < _borrowedRate + _referenceRate)
                reference.Add(row);
        }

        Keep(reference, _reference);
        Keep(heldOut, _heldOut);

        void Keep(List<int> rows, List<IReadOnlyList<InferenceTensor>> kept)
        {
            if (
                rows.Count > 0
                && _inputs.Read(batch.Columns, [.. rows]) is { Rows.Length: > 0 } read
            )
                kept.Add(read.Tensors);
        }
    }

    private long RowsWhere(Func<string, bool> isWanted) =>
        _plan.Dataset.Statistics.Where(split => isWanted(split.Split)).Sum(split => split.Rows);
}
