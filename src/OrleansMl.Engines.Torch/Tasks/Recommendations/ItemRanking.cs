namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Scores that do not depend on a history, and the known items in their order.</summary>
internal sealed class ItemRanking
{
    public ItemRanking(ItemCounts counts, Func<int, float> scoreOf)
    {
        var items = Enumerable.Range(0, counts.Items.Length);
        Scores = [.. items.Select(scoreOf)];
        Order = [.. items.Where(counts.Knows).OrderByDescending(item => Scores[item])];
    }

    public float[] Scores { get; }

    public int[] Order { get; }
}
