using OrleansMl.Updates.Numbers;

namespace OrleansMl.Updates.Codecs;

/// <summary>Encodes updates on devices and decodes them on the server. Stateless and thread-safe.</summary>
public interface IUpdateCodec
{
    /// <summary>Lists the names, types and sizes of one set's arrays, in file order.</summary>
    IReadOnlyList<EncodedTensor> Describe(UpdateLayout layout);

    /// <summary>Encodes one tensor set.</summary>
    /// <param name="layout">The shared tensors.</param>
    /// <param name="delta"><c>local − base</c>, flat in the layout's order.</param>
    /// <param name="residual">The device's error-feedback residual: added to <paramref name="delta"/>, then replaced by this encoding's error. Empty disables error feedback.</param>
    /// <param name="random">The generator for stochastic rounding.</param>
    /// <param name="into">Receives the arrays that <see cref="Describe"/> lists.</param>
    void Encode(
        UpdateLayout layout,
        ReadOnlySpan<float> delta,
        Span<float> residual,
        ref SplitMix64 random,
        SafetensorsBuilder into
    );

    /// <summary>Decodes a window of a set. The result is identical on every machine.</summary>
    /// <param name="file">An update opened with this codec.</param>
    /// <param name="set">0 for the weight deltas, 1 for SCAFFOLD's control variate deltas.</param>
    /// <param name="offset">The window's first element in the flat layout.</param>
    /// <param name="into">The buffer, which is filled completely.</param>
    /// <exception cref="InvalidDataException">The content is not valid <see cref="Encode"/> output; for example, indices are out of order.</exception>
    void Decode(UpdateFile file, int set, long offset, Span<float> into);
}
