using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Updates.Codecs;

/// <summary>The flat layout of the tensors that devices share: concatenated, each in row-major order.</summary>
/// <param name="Tensors">The tensors in the weights file's order, excluding device-local ones.</param>
/// <param name="Elements">The total element count.</param>
public sealed record UpdateLayout(IReadOnlyList<ParameterSpec> Tensors, long Elements)
{
    /// <summary>Creates a layout from tensors.</summary>
    public static UpdateLayout Of(IReadOnlyList<ParameterSpec> tensors)
    {
        ArgumentNullException.ThrowIfNull(tensors);
        return new(tensors, tensors.Sum(static t => t.Elements));
    }

    /// <summary>Enumerates the tensor slices that a window covers, in order.</summary>
    /// <param name="offset">The window's first element.</param>
    /// <param name="count">The window's length, which must not extend past the last tensor.</param>
    /// <returns>Each slice's index in <see cref="Tensors"/>, offset within the tensor, and length.</returns>
    public IEnumerable<(int Tensor, long Offset, int Count)> Pieces(long offset, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, Elements - count);
        return Walk();

        IEnumerable<(int Tensor, long Offset, int Count)> Walk()
        {
            for (var i = 0; count > 0; i++)
            {
                var elements = Tensors[i].Elements;
                if (offset < elements)
                {
                    var piece = (int)Math.Min(count, elements - offset);
                    yield return (i, offset, piece);
                    count -= piece;
                    offset += piece;
                }
                offset -= elements;
            }
        }
    }
}
