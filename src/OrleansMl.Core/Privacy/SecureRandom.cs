using System.Runtime.InteropServices;
using System.Security.Cryptography;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Privacy;

/// <summary>
/// Draws the samples and noise of private training from the operating system's generator. It has no seed on purpose: whoever could
/// replay the noise could subtract it. Not thread-safe.
/// </summary>
public sealed class SecureRandom
{
    private const int BufferWords = 4_096;
    private readonly ulong[] _words = new ulong[BufferWords];
    private int _next = BufferWords;

    /// <summary>Returns a non-negative integer, as the seed of a generator whose output is never published.</summary>
    public long NextSeed() => (long)(NextWord() >> 2);

    /// <summary>Returns a value of the Laplace distribution with scale 1.</summary>
    public double NextLaplace() => Math.Log(NextUniform() / NextUniform());

    /// <summary>Adds Gaussian noise in double precision, whose gaps disappear when each sum is rounded to single precision.</summary>
    public void AddGaussian(Span<float> values, double deviation)
    {
        for (var i = 0; i < values.Length; i += 2)
        {
            var radius = deviation * BoxMuller.Radius(NextUniform());
            var (sin, cos) = Math.SinCos(Math.Tau * NextUniform());
            values[i] = (float)(values[i] + (radius * sin));
            if (i + 1 < values.Length)
                values[i + 1] = (float)(values[i + 1] + (radius * cos));
        }
    }

    /// <summary>Draws a Poisson sample: each row is included independently. Returns the indices in ascending order.</summary>
    /// <param name="rows">The number of rows.</param>
    /// <param name="rate">Each row's probability, above 0 and at most 1.</param>
    public IReadOnlyList<int> Sample(int rows, double rate)
    {
        // The gaps between included rows are geometric, so the cost is that of the sample and not of the table.
        var perRow = Math.Log(1 - rate);
        List<int> sample = [];
        for (var row = NextGap(); row < rows; row += 1 + NextGap())
            sample.Add((int)row);
        return sample;

        double NextGap() => Math.Floor(Math.Log(NextUniform()) / perRow);
    }

    /// <summary>Returns a value above 0 and below 1.</summary>
    private double NextUniform() => ((NextWord() >> 12) + 0.5) / (1L << 52);

    private ulong NextWord()
    {
        if (_next == BufferWords)
        {
            RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(_words.AsSpan()));
            _next = 0;
        }
        return _words[_next++];
    }
}
