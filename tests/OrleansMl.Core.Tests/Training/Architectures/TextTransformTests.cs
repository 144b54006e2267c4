using System.Text;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Tests.Training.Architectures;

public sealed class TextTransformTests
{
    [Theory]
    [InlineData("", 0u)]
    [InlineData("test", 0xba6bd213u)]
    [InlineData("Hello, world!", 0xc0363e43u)]
    [InlineData("The quick brown fox jumps over the lazy dog", 0x2e4ff723u)]
    public void Word_hashes_are_stable(string text, uint hash) =>
        Assert.Equal(hash, Murmur3.Hash(Encoding.UTF8.GetBytes(text)));

    [Fact]
    public void Separators_and_word_order_do_not_matter()
    {
        Assert.Equal(Places("zu spät, Bahnhof!"), Places("  Bahnhof ZU  spät"));
        Assert.NotEqual(Places("zu spät"), Places("zu früh"));
        Assert.Equal(0, Places(null).Sum());
        Assert.Equal(2, Places("one two two ...").Sum());
    }

    [Fact]
    public void Word_ngrams_get_their_own_buckets_on_request()
    {
        Assert.Equal(Places("not bad, good", 1), Places("bad: not good", 1));
        Assert.NotEqual(Places("not bad, good", 2), Places("bad: not good", 2));
        Assert.Equal(3 + 2 + 1, Places("one two three", 3).Sum());
    }

    private static float[] Places(string? text, int ngrams = 1)
    {
        var places = new float[512];
        new TextTransform(places.Length) { Ngrams = ngrams }.Write(text, places);
        return places;
    }
}
