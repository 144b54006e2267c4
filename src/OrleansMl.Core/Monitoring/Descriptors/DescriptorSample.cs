using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Monitoring.Descriptors;

/// <summary>Draws a uniform sample of reference texts or image hashes, the same on every silo. Not thread-safe.</summary>
public sealed class DescriptorSample(DescriptorPlan plan)
{
    private const int MaxShards = 64;

    private readonly List<(long Position, string Value)> _reservoir = [];
    private SplitMix64 _random = new(0);
    private long _seen;

    /// <summary>Returns the shards to read, spread over the dataset.</summary>
    public IEnumerable<DatasetShard> Shards()
    {
        var all = plan.Dataset.Shards;
        var count = Math.Min(all.Count, MaxShards);
        return Enumerable.Range(0, count).Select(i => all[(int)((long)i * all.Count / count)]);
    }

    /// <summary>Samples batches that hold only the plan's column, and returns this instance.</summary>
    public DescriptorSample Add(IEnumerable<DatasetBatch> batches)
    {
        var values = batches.SelectMany(batch =>
            batch.RowsOf(plan.Split).Select(row => batch.Columns[0].Texts![row])
        );
        foreach (var value in values.Where(value => !string.IsNullOrEmpty(value)))
        {
            var place = _random.NextBelow(++_seen);
            if (_reservoir.Count < plan.Rows)
                _reservoir.Add((_seen, TextDescriptors.Shorten(value!)));
            else if (place < plan.Rows)
                _reservoir[(int)place] = (_seen, TextDescriptors.Shorten(value!));
        }
        return this;
    }

    /// <summary>Returns the sample in the dataset's order.</summary>
    /// <exception cref="InvalidInputException">The sample is too small.</exception>
    public IReadOnlyList<string> Values() =>
        _reservoir.Count >= DescriptorPlan.MinRows
            ? [.. _reservoir.OrderBy(entry => entry.Position).Select(entry => entry.Value)]
            : throw new InvalidInputException(
                $"Expected at least {DescriptorPlan.MinRows} values in '{plan.Column.Name}', got {_reservoir.Count}."
            );
}
