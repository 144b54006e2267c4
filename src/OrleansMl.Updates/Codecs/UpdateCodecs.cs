using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using static System.FormattableString;

namespace OrleansMl.Updates.Codecs;

/// <summary>Creates the codec that a device's plan specifies.</summary>
public static class UpdateCodecs
{
    /// <summary>Creates a plan's codec. A <see cref="UpdateEncoding.RandomMask"/> codec caches its indices, so create it once per round.</summary>
    /// <param name="encoding">The plan's encoding.</param>
    /// <exception cref="InvalidInputException">The encoding is unknown, or its fraction is outside (0, 1].</exception>
    public static IUpdateCodec Create(DeviceEncoding encoding)
    {
        ArgumentNullException.ThrowIfNull(encoding);
        return encoding.Encoding switch
        {
            UpdateEncoding.Float32 => Float32Codec.Instance,
            UpdateEncoding.Int8 => QuantizedCodec.Int8,
            UpdateEncoding.Int4 => QuantizedCodec.Int4,
            UpdateEncoding.TopK => new TopKCodec(encoding.Share),
            UpdateEncoding.RandomMask => new RandomMaskCodec(encoding.Share, encoding.Seed),
            _ => throw new InvalidInputException(
                $"update.encoding: expected one of {string.Join(", ", Enum.GetNames<UpdateEncoding>())}, got {encoding.Encoding}."
            ),
        };
    }

    /// <summary>Returns the number of values to send: the given fraction, rounded up.</summary>
    internal static int CountKept(UpdateLayout layout, double share)
    {
        ArgumentNullException.ThrowIfNull(layout);
        if (layout.Elements > Array.MaxLength)
            throw new InvalidInputException(
                Invariant(
                    $"update.encoding: top_k and random_mask support at most {Array.MaxLength} values, but the model has {layout.Elements}. Use the encoding int8 or int4 instead."
                )
            );
        return (int)Math.Min(layout.Elements, Math.Ceiling(share * layout.Elements));
    }

    internal static double CheckShare(double share) =>
        share > 0 && share <= 1
            ? share
            : throw new InvalidInputException(
                Invariant($"update.share: expected a number above 0 and at most 1, got {share}.")
            );

    internal static void CheckLength(UpdateLayout layout, int elements)
    {
        ArgumentNullException.ThrowIfNull(layout);
        if (elements != layout.Elements)
            throw new ArgumentException(
                Invariant(
                    $"The update has {elements} elements, but the model has {layout.Elements}."
                ),
                nameof(elements)
            );
    }
}
