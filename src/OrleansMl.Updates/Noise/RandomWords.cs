using System.Runtime.InteropServices;

namespace OrleansMl.Updates.Noise;

/// <summary>Buffers random words to amortize calls to the system generator. Not thread-safe.</summary>
internal sealed class RandomWords(IRandomBytes source)
{
    private readonly ulong[] _words = new ulong[2_048];
    private int _next = 2_048;

    /// <summary>The next 64 bits.</summary>
    public ulong Next()
    {
        if (_next == _words.Length)
        {
            source.Fill(MemoryMarshal.AsBytes(_words.AsSpan()));
            _next = 0;
        }
        return _words[_next++];
    }

    /// <summary>Returns a uniform integer in [0, <paramref name="bound"/>) (Lemire 2019, arXiv 1805.10941).</summary>
    public ulong NextBelow(ulong bound)
    {
        var high = Math.BigMul(Next(), bound, out var low);
        if (low < bound)
        {
            var min = (0 - bound) % bound;
            while (low < min)
                high = Math.BigMul(Next(), bound, out low);
        }
        return high;
    }
}
