using System.Text;
using OrleansMl.Data.Datasets;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class TextCacheTests
{
    [Fact]
    public void Strings_that_differ_only_in_one_character_or_in_length_survive_encoding_and_interning()
    {
        // With one slot, each string is compared with the one before it.
        var cache = new TextCache(1);
        for (var length = 0; length < 30; length++)
        {
            var plain = new string('a', length);
            Check(plain);
            for (var place = 0; place < length; place++)
            {
                foreach (var other in (string[])["b", "\0", "é", "š", "€", "😀"])
                {
                    Check(plain.Remove(place, 1).Insert(place, other));
                    Check(plain);
                }
            }
        }

        void Check(string text)
        {
            var buffer = new byte[text.Length * Utf8Cells.MaxBytesPerChar];
            var utf8 = buffer[..Utf8Cells.Write(text, buffer)];

            Assert.Equal(Encoding.UTF8.GetBytes(text), utf8);
            Assert.Equal(text, cache.Get(utf8));
            Assert.Same(cache.Get(utf8), cache.Get(utf8));
        }
    }
}
