using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;

namespace OrleansMl.Learners.Tests;

public sealed class KeyCacheTests
{
    [Fact]
    public void A_checkpoint_can_be_repeated_until_a_key_learns_again()
    {
        var cache = new KeyCache(session: null!, store: null!, isEmpty: true);
        KeyState[] keys = [new() { Sums = [1, 2, 3] }, new() { Sums = [4] }];
        cache.Change("a", keys[0]);
        cache.Change("b", keys[1]);

        var checkpoint = cache.Serialize(KeyFormat.Plain);

        for (var attempt = 0; attempt < 2; attempt++)
            Assert.Equal(keys.Select(key => key.ToBytes()), checkpoint.Select(key => key.State));
        cache.Change("b", keys[1]);
        Assert.Throws<InvalidOperationException>(() => checkpoint.ToList());
    }
}
