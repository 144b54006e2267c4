using static OrleansMl.Engines.Torch.Tasks.Recommendations.ItemCounts;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Counts popularity and pairs. It adds up one item's pairs at a time, so that memory does not grow with the number of pairs.</summary>
/// <param name="halfLife">0 if popularity does not decay.</param>
internal sealed class ItemCounter(Interactions events, double halfLife, Action beat)
{
    private const int ItemsPerBeat = 1_024;
    private const double ShortHalfLife = 0.1;

    /// <summary>The weight of a pair by the other item's offset. An item that came before counts half as much as one that followed.</summary>
    private static readonly float[] PairWeights =
    [
        .. Enumerable
            .Range(-FirstEvents.MaxDistance, (2 * FirstEvents.MaxDistance) + 1)
            .Select(offset =>
                offset == 0 ? 0 : (offset < 0 ? 0.5f : 1) / MathF.Sqrt(Math.Abs(offset))
            ),
    ];

    private readonly float[] _sums = new float[events.Items.Length];

    /// <summary>The items with a sum.</summary>
    private readonly int[] _paired = new int[events.Items.Length];
    private readonly BestItems _best = new(Width);
    private int _pairedCount;

    /// <summary>Counts the events up to a stage.</summary>
    public ItemCounts Count(Stage through, double now) =>
        Count(earlier: null, Stage.Counted, through, now);

    /// <summary>Adds the events of a stage to the counts of the stages before it.</summary>
    public ItemCounts Add(ItemCounts earlier, Stage stage, double now) =>
        Count(earlier, stage, stage, Math.Max(now, earlier.Now));

    private ItemCounts Count(ItemCounts? earlier, Stage from, Stage through, double now)
    {
        var counts = Empty(events.Items, now);
        var popularity = new double[counts.Popularity.Length];
        for (var i = 0; i < earlier?.Popularity.Length; i++)
            popularity[i] = earlier.Popularity[i] * Decay(i % Scales, now - earlier.Now);
        var first = new FirstEvents(events, from, through, (item, time) =>
        {
            for (var scale = 0; scale < Scales; scale++)
                popularity[(item * Scales) + scale] += Decay(scale, now - time);
        });
        for (var i = 0; i < popularity.Length; i++)
            counts.Popularity[i] = (float)popularity[i];

        var earlierFactors = earlier?.ComputeFactors();
        var factors = counts.ComputeFactors();
        for (var item = 0; item < events.Items.Length; item++)
        {
            if (item % ItemsPerBeat == 0)
                beat();
            if (earlier is not null)
                AddEarlierPairs(earlier, earlierFactors!, item);
            AddNewPairs(first, item);
            KeepMostSimilar(counts, factors, item);
        }
        return counts;
    }

    private double Decay(int scale, double age) =>
        scale == 0 || halfLife == 0 || age <= 0
            ? 1
            : double.Exp2(-age / (scale == RecentScale ? halfLife : ShortHalfLife * halfLife));

    private void AddEarlierPairs(ItemCounts earlier, float[] factors, int item)
    {
        for (var i = item * Width; i < (item + 1) * Width && earlier.Similarities[i] > 0; i++)
            AddPair(
                earlier.Neighbors[i],
                earlier.Similarities[i] / (factors[item] * factors[earlier.Neighbors[i]])
            );
    }

    private void AddNewPairs(FirstEvents first, int item)
    {
        var sequence = first.Sequence;
        foreach (var place in first.PlacesOf(item))
        {
            var own = sequence[place];
            for (int offset = own.From; offset <= own.Through; offset++)
            {
                var other = sequence[place + offset];
                if (offset != 0 && (own.IsNew || other.IsNew))
                    AddPair(other.Item, PairWeights[offset + FirstEvents.MaxDistance]);
            }
        }
    }

    private void AddPair(int other, float weight)
    {
        if (_sums[other] == 0)
            _paired[_pairedCount++] = other;
        _sums[other] += weight;
    }

    private void KeepMostSimilar(ItemCounts counts, float[] factors, int item)
    {
        foreach (var other in _paired.AsSpan(0, _pairedCount))
        {
            _best.Offer(other, _sums[other] * factors[item] * factors[other]);
            _sums[other] = 0;
        }
        _pairedCount = 0;
        _best.MoveTo(
            counts.Neighbors.AsSpan(item * Width),
            counts.Similarities.AsSpan(item * Width)
        );
    }
}
