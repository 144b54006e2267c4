using CsCheck;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds.Codecs;

internal static class EncodedUpdate
{
    /// <summary>Layouts of one to four tensors, some empty, some longer than a codec's block.</summary>
    public static Gen<UpdateLayout> Layouts { get; } =
        Gen.Int[0, 3_000].Array[1, 4].Select(static sizes => Layout(sizes));

    public static UpdateLayout Layout(params int[] sizes) =>
        UpdateLayout.Of([
            .. sizes.Select(static (size, i) => new ParameterSpec($"layer.{i}", [size], true)),
        ]);

    /// <summary>Encodes, writes the file, and opens it as the server does.</summary>
    public static UpdateFile Send(
        IUpdateCodec codec,
        UpdateLayout layout,
        ReadOnlySpan<float> delta,
        Span<float> residual = default,
        ulong seed = 1
    )
    {
        var random = new SplitMix64(seed);
        var builder = new SafetensorsBuilder();
        codec.Encode(layout, delta, residual, ref random, builder);
        return UpdateFile.Open(ToBytes(builder.Build()), layout, codec);
    }

    public static byte[] ToBytes(SafetensorsFile file)
    {
        using var bytes = new MemoryStream();
        SafetensorsWriter.Write(bytes, file);
        return bytes.ToArray();
    }

    public static float[] Read(UpdateFile file)
    {
        var values = new float[file.Layout.Elements];
        file.Read(0, 0, values);
        return values;
    }

    public static float[] Values(long count, int seed)
    {
        var random = new Random(seed);
        return
        [
            .. Enumerable
                .Range(0, (int)count)
                .Select(_ => MathF.Pow((random.NextSingle() * 2) - 1, 5)),
        ];
    }
}
