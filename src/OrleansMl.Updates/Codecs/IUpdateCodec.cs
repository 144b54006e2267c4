using OrleansMl.Updates.Numbers;

namespace OrleansMl.Updates.Codecs;

/// <summary>
/// How an update stands in its file. A device encodes, the server decodes, both with this code. It has no state, and may be
/// called from several threads at once.
/// </summary>
public interface IUpdateCodec
{
    /// <summary>The arrays of one set in the file, in order. All there is to know of a file before it came: names, types, sizes.</summary>
    IReadOnlyList<EncodedTensor> Describe(UpdateLayout layout);

    /// <summary>Writes one set.</summary>
    /// <param name="layout">The shared tensors.</param>
    /// <param name="delta"><c>local − base</c>, flat in the layout's order.</param>
    /// <param name="residual">What former encodings left out: added to <paramref name="delta"/>, then replaced by what this one leaves out. Kept by the device; empty: nothing is carried on.</param>
    /// <param name="random">For stochastic rounding.</param>
    /// <param name="into">Gets the arrays that <see cref="Describe"/> names.</param>
    void Encode(
        UpdateLayout layout,
        ReadOnlySpan<float> delta,
        Span<float> residual,
        ref SplitMix64 random,
        SafetensorsBuilder into
    );

    /// <summary>Reads a window of a set: the same floats on every machine.</summary>
    /// <param name="file">Opened with this codec.</param>
    /// <param name="set">0 for the weight deltas, 1 for SCAFFOLD's control variate deltas.</param>
    /// <param name="offset">The window's first element in the flat layout.</param>
    /// <param name="into">Filled whole.</param>
    /// <exception cref="InvalidDataException">The content can't be what <see cref="Encode"/> wrote: indices out of order, for example.</exception>
    void Decode(UpdateFile file, int set, long offset, Span<float> into);
}
