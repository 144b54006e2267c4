using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds.Codecs;

public sealed class UpdateFileTests
{
    private static readonly UpdateLayout Layout = UpdateLayout.Of([
        new ParameterSpec("weight", [2, 3], true),
        new ParameterSpec("bias", [2], true),
    ]);

    private static readonly float[] Delta = [1, 2, 3, 4, 5, 6, 7, 8];

    [Fact]
    public void Both_sets_are_read_in_windows_that_cross_tensors()
    {
        var builder = new SafetensorsBuilder();
        var random = new SplitMix64(0);
        Float32Codec.Instance.Encode(Layout, Delta, [], ref random, builder);
        builder.Prefix = UpdateFile.Prefix(1);
        Float32Codec.Instance.Encode(Layout, [.. Delta.Select(v => -v)], [], ref random, builder);
        using var file = UpdateFile.Open(
            builder.ToBytes(new Dictionary<string, string> { ["examples"] = "600" }),
            Layout,
            Float32Codec.Instance,
            sets: 2
        );
        Assert.Equal("600", file.Metadata["examples"]);
        Assert.Equal(2, file.Sets);
        var window = new float[4];
        file.Read(0, 4, window);
        Assert.Equal([5, 6, 7, 8], window);
        file.Read(1, 3, window);
        Assert.Equal([-4, -5, -6, -7], window);
        Assert.True(file.TryGetFloats(1, out var control));
        Assert.Equal(-8, control.Span[^1]);
        Assert.Throws<ArgumentOutOfRangeException>(() => file.Read(0, 5, window));
    }

    [Fact]
    public void The_previous_residual_is_added_and_no_residual_remains()
    {
        var builder = new SafetensorsBuilder();
        var random = new SplitMix64(0);
        float[] residual = [1, 0, 0, 0, 0, 0, 0, 1];
        Float32Codec.Instance.Encode(Layout, Delta, residual, ref random, builder);
        using var file = UpdateFile.Open(builder.ToBytes(), Layout, Float32Codec.Instance);
        var read = new float[8];
        file.Read(0, 0, read);
        Assert.Equal([2, 2, 3, 4, 5, 6, 7, 9], read);
        Assert.Equal(new float[8], residual);
    }

    [Theory]
    [InlineData("bias", "no array 'weight'", "F32 [2, 3]")]
    [InlineData("weight:3,2 bias:2", "'weight' is F32 [3, 2]", "expected F32 [2, 3]")]
    [InlineData("weight:2,3 bias:2 more:1", "'more'", "unexpected array")]
    [InlineData("weight:2,3 bias:2 control/weight:2,3", "'control/weight'", "unexpected array")]
    public void A_file_that_does_not_match_the_plan_is_rejected_by_name(
        string arrays,
        string what,
        string expected
    )
    {
        var file = new SafetensorsFile([
            .. arrays
                .Split(' ')
                .Select(a => a.Split(':'))
                .Select(a =>
                {
                    long[] shape = a.Length > 1 ? [.. a[1].Split(',').Select(long.Parse)] : [2];
                    return SafetensorsTensor.Of(
                        a[0],
                        shape,
                        new float[shape.Aggregate((x, y) => x * y)]
                    );
                }),
        ]);
        var error = Assert.Throws<InvalidDataException>(() =>
            UpdateFile.Open(Bytes(file), Layout, Float32Codec.Instance)
        );
        Assert.Contains(what, error.Message, StringComparison.Ordinal);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Numbers_of_another_type_are_rejected()
    {
        var builder = new SafetensorsBuilder();
        builder.Add("weight", SafetensorsType.I32, [2, 3]);
        builder.Add("bias", SafetensorsType.F32, [2]);
        var error = Assert.Throws<InvalidDataException>(() =>
            UpdateFile.Open(builder.ToBytes(), Layout, Float32Codec.Instance)
        );
        Assert.Contains("I32 [2, 3]", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Truncated_and_oversized_files_are_rejected_and_a_valid_one_stays_within_the_predicted_size()
    {
        var builder = new SafetensorsBuilder();
        var random = new SplitMix64(0);
        Float32Codec.Instance.Encode(Layout, Delta, [], ref random, builder);
        var bytes = builder.ToBytes();
        Assert.True(bytes.Length <= UpdateFile.MostBytes(Layout, Float32Codec.Instance));
        for (var length = 0; length < bytes.Length; length++)
            Assert.Throws<InvalidDataException>(() =>
                UpdateFile.Open(bytes.AsMemory(0, length), Layout, Float32Codec.Instance)
            );
        // A header of 100 MB would be parsed before anything else is known of its sender.
        Assert.Throws<InvalidDataException>(() =>
            UpdateFile.Open(
                builder.ToBytes(new Dictionary<string, string> { ["k"] = new('x', 100_000) }),
                Layout,
                Float32Codec.Instance
            )
        );
    }

    private static byte[] Bytes(SafetensorsFile file)
    {
        using var stream = new MemoryStream();
        SafetensorsWriter.Write(stream, file);
        return stream.ToArray();
    }
}
