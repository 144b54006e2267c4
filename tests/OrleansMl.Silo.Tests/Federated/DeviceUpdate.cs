using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace OrleansMl.Silo.Tests.Federated;

/// <summary>Safetensors files with the two tensors of <see cref="FederatedSilo"/>'s model, and the places at which their upload may break off.</summary>
internal static class DeviceUpdate
{
    // What a gateway writes to disk at a time.
    private const int ChunkBytes = 128 << 10;

    private const int WeightBytes = FederatedSilo.Width * FederatedSilo.Width * sizeof(float);
    private const int BiasBytes = FederatedSilo.Width * sizeof(float);

    /// <summary>Creates a deterministic update for a device.</summary>
    public static byte[] Of(int device)
    {
        var (weight, bias) = (
            new float[WeightBytes / sizeof(float)],
            new float[BiasBytes / sizeof(float)]
        );
        for (var i = 0; i < weight.Length; i++)
            weight[i] = MathF.Cos((device * 31) + i) / 64;
        bias.AsSpan().Fill(device / 64f);
        return Write(weight, bias, 10 + device);
    }

    /// <summary>Writes a file.</summary>
    /// <param name="weight">Row by row.</param>
    /// <param name="bias">A value a column.</param>
    /// <param name="examples">The reported example count; 0 omits it.</param>
    public static byte[] Write(float[] weight, float[] bias, int examples = 0)
    {
        var width = FederatedSilo.Width;
        var metadata =
            examples == 0
                ? ""
                : string.Create(
                    CultureInfo.InvariantCulture,
                    $$""","__metadata__":{"examples":"{{examples}}","steps":"1"}"""
                );
        var header = Encoding.ASCII.GetBytes(
            string.Create(
                CultureInfo.InvariantCulture,
                $$"""{"weight":{"dtype":"F32","shape":[{{width}},{{width}}],"data_offsets":[0,{{WeightBytes}}]},"bias":{"dtype":"F32","shape":[{{width}}],"data_offsets":[{{WeightBytes}},{{WeightBytes + BiasBytes}}]}{{metadata}}}"""
            )
        );
        var file = new byte[sizeof(long) + header.Length + WeightBytes + BiasBytes];
        BinaryPrimitives.WriteInt64LittleEndian(file, header.Length);
        header.CopyTo(file, sizeof(long));
        Buffer.BlockCopy(weight, 0, file, sizeof(long) + header.Length, WeightBytes);
        Buffer.BlockCopy(bias, 0, file, file.Length - BiasBytes, BiasBytes);
        return file;
    }

    /// <summary>Lists one byte offset of each kind at which to break the upload.</summary>
    public static IReadOnlyList<(string Place, int Bytes)> Cuts(byte[] file)
    {
        var data = file.Length - WeightBytes - BiasBytes;
        return
        [
            ("before the first byte", 0),
            ("within the header's length", 3),
            ("between length and header", sizeof(long)),
            ("within the header", data / 2),
            ("between header and data", data),
            ("within a number of a tensor", data + (WeightBytes / 2) + 1),
            ("between two tensors", data + WeightBytes),
            ("at a chunk's end", ChunkBytes),
            ("before the last byte", file.Length - 1),
            ("complete, without waiting for an answer", file.Length),
        ];
    }
}
