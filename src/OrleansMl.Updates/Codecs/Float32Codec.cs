using System.Runtime.InteropServices;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;
using static System.FormattableString;

namespace OrleansMl.Updates.Codecs;

/// <summary>A lossless codec that stores each tensor under its own name as 32-bit floats.</summary>
public sealed class Float32Codec : IUpdateCodec
{
    /// <summary>The stateless singleton.</summary>
    public static Float32Codec Instance { get; } = new();

    private Float32Codec() { }

    /// <inheritdoc/>
    public IReadOnlyList<EncodedTensor> Describe(UpdateLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return
        [
            .. layout.Tensors.Select(static t => new EncodedTensor(
                t.Name,
                SafetensorsType.F32,
                t.Shape
            )),
        ];
    }

    /// <inheritdoc/>
    public void Encode(
        UpdateLayout layout,
        ReadOnlySpan<float> delta,
        Span<float> residual,
        ref SplitMix64 random,
        SafetensorsBuilder into
    )
    {
        ArgumentNullException.ThrowIfNull(layout);
        ArgumentNullException.ThrowIfNull(into);
        if (delta.Length != layout.Elements)
            throw new ArgumentException(
                Invariant(
                    $"The update has {delta.Length} elements, but the model has {layout.Elements}."
                ),
                nameof(delta)
            );
        var place = 0;
        foreach (var tensor in layout.Tensors)
        {
            var values = MemoryMarshal.Cast<byte, float>(
                into.Add(tensor.Name, SafetensorsType.F32, tensor.Shape)
            );
            delta.Slice(place, values.Length).CopyTo(values);
            for (var i = 0; i < values.Length && residual.Length > 0; i++)
                values[i] += residual[place + i];
            place += values.Length;
        }
        residual.Clear();
    }

    /// <inheritdoc/>
    public void Decode(UpdateFile file, int set, long offset, Span<float> into)
    {
        ArgumentNullException.ThrowIfNull(file);
        foreach (var (tensor, first, count) in file.Layout.Pieces(offset, into.Length))
        {
            file.ReadBytes(
                set,
                tensor,
                first * sizeof(float),
                MemoryMarshal.AsBytes(into[..count])
            );
            into = into[count..];
        }
    }
}
