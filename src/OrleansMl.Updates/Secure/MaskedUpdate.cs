using System.Buffers;
using Microsoft.Win32.SafeHandles;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// A masked update as sent by a device: safetensors with one I32 or I64 array, <c>ring</c>, and no training metadata. Its values cannot be
/// read, only summed.
/// </summary>
public sealed class MaskedUpdate : IDisposable
{
    private const string Ring = "ring";

    // Apps with an SDK of 0.8.0 or earlier send this key. It is ignored.
    private const string StepsKey = "steps";

    // Enough for one array entry and one number.
    private const long MaxHeaderBytes = 4_096;

    private readonly SafetensorsSource _source;
    private readonly SafetensorsEntry _ring;

    private MaskedUpdate(SafetensorsSource source, long elements, int ringBits)
    {
        var type = TypeOf(ringBits);
        _source = source;
        _ring =
            source.Header.Entries is [{ Name: Ring } ring]
            && ring.Type == type
            && ring.Shape is [var length]
            && length == elements
                ? ring
                : throw new InvalidDataException(
                    Invariant(
                        $"The round uses secure aggregation, so the update must hold a single masked array: expected only '{Ring}' {type} [{elements}], got {string.Join(", ", source.Header.Entries.Select(static e => $"'{e.Name}' {e.Type} [{string.Join(", ", e.Shape)}]"))}."
                    )
                );
        var metadata = source.Header.Metadata;
        if (metadata.Keys.FirstOrDefault(static key => key != StepsKey) is { } said)
            throw new InvalidDataException(
                $"The update has the metadata key '{said}'. With secure aggregation, the server must not see an individual device's metadata."
            );
    }

    /// <summary>Returns the number of ring elements per update: the encoded values plus one for the weight.</summary>
    /// <param name="layout">The shared tensors.</param>
    /// <param name="codec">A codec that sends the same indices for all devices.</param>
    public static long ElementsOf(UpdateLayout layout, IUpdateCodec codec)
    {
        ArgumentNullException.ThrowIfNull(codec);
        return 1
            + codec
                .Describe(layout)
                .Sum(static array => array.Shape.Aggregate(1L, static (all, size) => all * size));
    }

    /// <summary>Writes the file that a device sends.</summary>
    /// <param name="ring">The result of <see cref="SecureClient.Mask"/>.</param>
    /// <param name="ringBits">32 or 64.</param>
    public static byte[] Write(ReadOnlySpan<byte> ring, int ringBits)
    {
        var builder = new SafetensorsBuilder();
        ring.CopyTo(builder.Add(Ring, TypeOf(ringBits), [ring.Length / (ringBits / 8)]));
        return builder.ToBytes(new Dictionary<string, string>());
    }

    /// <summary>Opens a masked update in memory. The content must not change while it is in use.</summary>
    /// <param name="content">The whole file.</param>
    /// <param name="elements">The expected count, from <see cref="ElementsOf"/>.</param>
    /// <param name="ringBits">32 or 64.</param>
    /// <exception cref="InvalidDataException">The format is wrong; the message gives the expected and actual values.</exception>
    public static MaskedUpdate Open(ReadOnlyMemory<byte> content, long elements, int ringBits) =>
        new(SafetensorsSource.Of(content, MaxHeaderBytes), elements, ringBits);

    /// <summary>Opens a masked update on disk. Takes ownership of the handle, and closes it if validation fails.</summary>
    /// <inheritdoc cref="Open(ReadOnlyMemory{byte}, long, int)"/>
    public static MaskedUpdate Open(SafeFileHandle file, long elements, int ringBits)
    {
        ArgumentNullException.ThrowIfNull(file);
        try
        {
            return new(SafetensorsSource.Of(file, MaxHeaderBytes), elements, ringBits);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Adds the update to a sum, one window at a time.</summary>
    public void AddTo(RingSum sum)
    {
        ArgumentNullException.ThrowIfNull(sum);
        var width = SafetensorsTensor.SizeOf(_ring.Type);
        var buffer = ArrayPool<byte>.Shared.Rent(MaskStream.Window * width);
        try
        {
            for (long offset = 0; offset < sum.Elements; offset += MaskStream.Window)
            {
                var count = (int)Math.Min(MaskStream.Window, sum.Elements - offset);
                var window = buffer.AsSpan(0, count * width);
                _source.Read(_ring, offset * width, window);
                sum.Add(offset, window);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Closes the file on disk, if there is one.</summary>
    public void Dispose() => _source.Dispose();

    private static SafetensorsType TypeOf(int ringBits) =>
        ringBits == 32 ? SafetensorsType.I32 : SafetensorsType.I64;
}
