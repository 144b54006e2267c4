namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>What a recommender has counted: each item's popularity, and its most similar items.</summary>
/// <param name="Items">The IDs in ordinal order. An item without users is unknown to the model.</param>
/// <param name="Popularity">For each item: its users, and the same with the half-life and with a tenth of it.</param>
/// <param name="Neighbors">For each item, and then for the unknown item: <see cref="Width"/> indexes, padded with that of the unknown item.</param>
/// <param name="Similarities">The neighbors' similarities, descending; 0 for the padding.</param>
/// <param name="Now">The time to which the popularity has decayed.</param>
internal sealed record ItemCounts(
    string[] Items,
    float[] Popularity,
    int[] Neighbors,
    float[] Similarities,
    double Now
)
{
    /// <summary>The number of neighbors that are kept for each item.</summary>
    public const int Width = 100;

    public const int Scales = 3;

    /// <summary>The scale with the half-life.</summary>
    public const int RecentScale = 1;

    /// <summary>Keeps the pairs of two rare items from looking very similar.</summary>
    private const float Shrinkage = 5;

    /// <summary>Returns the counts of no events.</summary>
    public static ItemCounts Empty(string[] items, double now)
    {
        var neighbors = GC.AllocateUninitializedArray<int>((items.Length + 1) * Width);
        neighbors.AsSpan().Fill(items.Length);
        return new(
            items,
            new float[items.Length * Scales],
            neighbors,
            new float[neighbors.Length],
            now
        );
    }

    public bool Knows(int item) => Popularity[item * Scales] > 0;

    /// <summary>Returns each item's factor: the similarity of two items is their count times both factors.</summary>
    public float[] ComputeFactors() =>
        [
            .. Enumerable
                .Range(0, Items.Length)
                .Select(item => 1 / MathF.Sqrt(Popularity[item * Scales] + Shrinkage)),
        ];

    /// <summary>Returns the same counts for another list of IDs, which includes all known items.</summary>
    public ItemCounts Reindex(string[] items)
    {
        if (items.AsSpan().SequenceEqual(Items))
            return this;

        var indexes = items.Index().ToDictionary(item => item.Item, item => item.Index);
        int[] moved =
        [
            .. Items.Select(id => indexes.GetValueOrDefault(id, items.Length)),
            items.Length,
        ];
        var counts = Empty(items, Now);
        foreach (var item in Enumerable.Range(0, Items.Length).Where(Knows))
        {
            Popularity
                .AsSpan(item * Scales, Scales)
                .CopyTo(counts.Popularity.AsSpan(moved[item] * Scales));
            Similarities
                .AsSpan(item * Width, Width)
                .CopyTo(counts.Similarities.AsSpan(moved[item] * Width));
            for (var i = 0; i < Width; i++)
                counts.Neighbors[(moved[item] * Width) + i] = moved[Neighbors[(item * Width) + i]];
        }
        return counts;
    }

    /// <summary>Drops the items that users have only seen.</summary>
    public ItemCounts WithoutUnknownItems() => Reindex([.. Items.Where((_, item) => Knows(item))]);
}
