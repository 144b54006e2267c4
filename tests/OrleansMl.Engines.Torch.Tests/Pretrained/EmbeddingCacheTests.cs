using OrleansMl.Engines.Torch.Datasets.Embeddings;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Pretrained;

public sealed class EmbeddingCacheTests
{
    [Fact]
    public void A_full_cache_evicts_the_least_recently_used_embedding()
    {
        using var bench = new TrainingBench();
        // Each folder has room for two files, and these keys share a folder.
        var cache = new EmbeddingCache(bench.NewPath(), 256 * 2 * 4096, new TickingClock());
        cache.Add("00a", [1]);
        cache.Add("00b", [2]);
        Assert.NotNull(cache.Find("00a", 1));

        cache.Add("00c", [3]);

        Assert.Equal([1f], cache.Find("00a", 1)!);
        Assert.Null(cache.Find("00b", 1));
        Assert.Equal([3f], cache.Find("00c", 1)!);
    }

    private sealed class TickingClock : TimeProvider
    {
        private int _days;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddDays(++_days);
    }
}
