using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring.Inputs;

namespace OrleansMl.Core.Monitoring.FirstTraffic;

/// <summary>Turns the hashes of one input's categories into the detector's codes, by the model's vocabulary or else by the history.</summary>
internal sealed class CategorySlots
{
    /// <summary>Stands for the categories of the vocabulary that have no slot.</summary>
    public const int Rare = -1;

    private const int Unknown = -2;
    private const int MinRows = 3;

    private readonly SampledColumn _column;
    private readonly Dictionary<int, int> _slots = [];
    private readonly HashSet<int> _folded;
    private readonly HashSet<int> _known;

    /// <param name="frequent">The input's entry in <see cref="TrafficHistory.Categories"/>.</param>
    public CategorySlots(SampledInput input, int[] frequent)
    {
        _column = input.Sampled;
        int[] hashes =
            input.Tensor.Values.Count > 0
                ? [.. input.Tensor.Values.Select(CategoryHash.Of)]
                : frequent;
        foreach (var (slot, hash) in hashes.Take(_column.Rare).Index())
            _slots.TryAdd(hash, slot);
        _folded = [.. _slots.Keys.Select(CategoryHash.Fold)];
        _known = [Rare, .. hashes];
    }

    /// <summary>Returns the frequent categories, followed by those that a block adds.</summary>
    public static int[] Extend(int[] frequent, double[] block) =>
        [
            .. frequent
                .Union(
                    block
                        .Where(hash => hash >= 0)
                        .CountBy(hash => (int)hash)
                        .Where(each => each.Value >= MinRows)
                        .OrderByDescending(each => each.Value)
                        .Select(each => each.Key)
                )
                .Take(ProfileBuilder.MaxCategories),
        ];

    public double ToCode(double hash) =>
        double.IsNaN(hash) ? hash
        : _slots.TryGetValue((int)hash, out var slot) ? slot
        : _known.Contains((int)hash) ? _column.Rare
        : _folded.Contains(CategoryHash.Fold((int)hash)) ? _column.Respelled
        : _column.Unknown;

    /// <summary>Drops the hash of a rare category, which could be a person's key.</summary>
    public double Anonymize(double hash, int[] frequent) =>
        double.IsNaN(hash) || frequent.Contains((int)hash) ? hash
        : _known.Contains((int)hash) ? Rare
        : Unknown;
}
