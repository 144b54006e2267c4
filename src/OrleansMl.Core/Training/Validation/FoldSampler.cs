using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Training.Validation;

/// <summary>
/// Draws a <see cref="FoldSample"/> from the labeled rows outside the test split, reading only the targets and the groups. Every row is
/// equally likely, so the sample spans all times and keeps the classes' proportions, which thresholds and probabilities depend on. The
/// same rows always give the same sample.
/// </summary>
public sealed class FoldSampler
{
    /// <summary>Differs from the seeds that people choose, so that the draws are independent of the splits and folds.</summary>
    private const long Seed = -0x5A3D1E;

    /// <summary>The draws are counted in this many ranges, which finds the cut in fixed memory.</summary>
    private const int BucketBits = 20;

    /// <summary>The fraction of the sample that may be spent on rare classes.</summary>
    private const double RareFraction = 0.1;

    /// <summary>With a larger group in the sample, too few groups would remain to compare models on.</summary>
    private const double MaxGroupFraction = 0.05;

    private readonly Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> _read;
    private readonly List<string> _targets;
    private readonly List<int> _classColumns;
    private readonly string? _group;
    private readonly bool _isRanking;
    private readonly bool _needsLabels;

    /// <param name="read">Reads the named columns of all rows.</param>
    public FoldSampler(
        TrainingConfig config,
        DatasetManifest dataset,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentNullException.ThrowIfNull(dataset);
        var outputs = config
            .Outputs.Where(output => dataset.Schema.Any(column => column.Name == output.Column))
            .DistinctBy(output => output.Column)
            .ToList();
        var query = config.Outputs[0].Query;

        _read = read;
        _needsLabels = config.Task is not { IsUnsupervised: true };
        _isRanking = query is not null;
        _group = query ?? config.CrossValidation?.Group ?? dataset.Splits.Group;
        _targets = outputs.ConvertAll(output => output.Column);
        _classColumns =
        [
            .. Enumerable
                .Range(0, outputs.Count)
                .Where(i =>
                    config.Task is null
                        ? outputs[i].Type is FeatureType.Category or FeatureType.Binary
                        : !_needsLabels
                ),
        ];
    }

    /// <summary>Draws at most <paramref name="maxRows"/> rows.</summary>
    public FoldSample Draw(int maxRows)
    {
        var group = _group;
        var (buckets, rare) = Count(group);
        if (group is not null && !_isRanking && buckets.Max() > MaxGroupFraction * maxRows)
        {
            group = null;
            (buckets, rare) = Count(group);
        }

        var reserved = rare.Take((int)(RareFraction * maxRows));
        var cut = FindCut(buckets, maxRows - reserved.Count);
        var rowsBySplit = new long[DatasetSplits.Names.Count];
        List<long> positions = [];
        var added = 0;
        foreach (var (batch, row, position, draw) in ReadRows(group))
        {
            var isDrawn = BucketOf(draw) < cut;
            if (!isDrawn && !reserved.Contains(position))
                continue;

            positions.Add(position);
            rowsBySplit[batch.Splits[row]]++;
            added += isDrawn ? 0 : 1;
        }

        return new FoldSample([.. positions], rowsBySplit)
        {
            Notes = [.. Describe(positions.Count, buckets.Sum(), group, added)],
        };
    }

    private static int BucketOf(ulong draw) => (int)(draw >> ((8 * sizeof(ulong)) - BucketBits));

    /// <summary>Returns the number of leading buckets that hold at most <paramref name="maxRows"/> rows.</summary>
    private static int FindCut(long[] buckets, long maxRows)
    {
        var cut = 0;
        for (var left = maxRows; cut < buckets.Length && buckets[cut] <= left; cut++)
            left -= buckets[cut];
        return cut;
    }

    private static bool IsMissing(ColumnBatch column, int row) =>
        column switch
        {
            { Texts: { } texts } => texts[row] is null,
            { Numbers: { } numbers } => double.IsNaN(numbers[row]),
            { Tensors: { } tensors } => tensors[row] is null,
            _ => column.Missing?[row] ?? false,
        };

    private (long[] Buckets, RareClassRows Rare) Count(string? group)
    {
        var buckets = new long[1 << BucketBits];
        var rare = new RareClassRows();
        foreach (var (batch, row, position, draw) in ReadRows(group))
        {
            buckets[BucketOf(draw)]++;
            foreach (var column in _classColumns)
            {
                if (SplitKeys.GroupOf(batch.Columns[column], row) is { } label)
                    rare.Add(column, label, position, draw);
            }
        }
        return (buckets, rare);
    }

    /// <summary>Streams the rows that may be drawn. The rows of a group have the same draw.</summary>
    private IEnumerable<(DatasetBatch Batch, int Row, long Position, ulong Draw)> ReadRows(
        string? group
    )
    {
        List<string> columns = [.. _targets.Union(group is null ? [] : [group])];
        var groups = group is null ? -1 : columns.IndexOf(group);
        var position = 0L;
        foreach (var batch in _read(columns))
        {
            for (var row = 0; row < batch.Rows; row++, position++)
            {
                if (batch.Splits[row] == DatasetSplits.Test || LacksTarget(batch, row))
                    continue;

                var key = groups < 0 ? null : SplitKeys.GroupOf(batch.Columns[groups], row);
                var unit = key is { } hash ? unchecked((long)hash) : position;
                yield return (
                    batch,
                    row,
                    position,
                    SplitMix64.For(Seed, RandomPurpose.Folds, unit).Next()
                );
            }
        }
    }

    private bool LacksTarget(DatasetBatch batch, int row)
    {
        for (var i = 0; i < _targets.Count && _needsLabels; i++)
        {
            if (IsMissing(batch.Columns[i], row))
                return true;
        }
        return false;
    }

    private IEnumerable<string> Describe(int rows, long all, string? group, int added)
    {
        if (rows == all)
            yield break;

        var groups =
            group is not null ? $" The sample consists of whole groups of '{group}'."
            : _group is not null
                ? $" The groups of '{_group}' are too large to draw whole, so each contributes some of its rows."
            : "";
        yield return $"The cross-validation scores come from models that were trained on a random sample of {rows:N0} of the {all:N0} rows. The final model was trained on all rows, so it is probably better.{groups}";
        if (added > 0)
            yield return $"The sample has {Plurals.Count(added, "extra row")} of rare classes, so it overstates their frequency. Check any tuned decision threshold on test rows.";
    }
}
