using System.Buffers.Binary;
using System.Text;
using CsCheck;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Tests.Training.Safetensors;

public sealed class SafetensorsFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-safetensors-");

    private string FilePath => Path.Combine(_folder.FullName, "weights.safetensors");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Written_tensors_are_read_back()
    {
        var tensor = Gen.Select(
            Gen.Int[0, 4].SelectMany(rank => Gen.Long[0, 5].Array[rank]),
            Gen.Enum<SafetensorsType>(),
            Gen.Int
        );
        Gen.Select(tensor.Array[0, 6], Gen.Dictionary(Gen.String, Gen.String)[0, 4])
            .Seeded()
            .Sample(
                (tensors, metadata) =>
                {
                    var file = new SafetensorsFile(
                        [
                            .. tensors.Select(
                                (t, i) =>
                                    new SafetensorsTensor(
                                        $"\"näme\".{i}",
                                        t.Item2,
                                        t.Item1,
                                        Bytes(t)
                                    )
                            ),
                        ],
                        metadata.Where(p => IsText(p.Key) && IsText(p.Value)).ToDictionary()
                    );
                    file.Write(FilePath);
                    var read = SafetensorsFile.Read(FilePath);
                    Assert.Equal(file.Metadata, read.Metadata);
                    Assert.Equal(
                        file.Tensors.Select(t =>
                            (
                                t.Name,
                                t.Type,
                                string.Join(',', t.Shape),
                                Convert.ToHexString(t.Data.Span)
                            )
                        ),
                        read.Tensors.Select(t =>
                            (
                                t.Name,
                                t.Type,
                                string.Join(',', t.Shape),
                                Convert.ToHexString(t.Data.Span)
                            )
                        )
                    );
                },
                threads: 1
            );

        static bool IsText(string text) =>
            text == Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text));
    }

    [Fact]
    public void The_bytes_are_those_of_the_format()
    {
        new SafetensorsFile(
            [SafetensorsTensor.Of("a", [2], [1f, -2f])],
            new Dictionary<string, string> { ["k"] = "v" }
        ).Write(FilePath);
        var bytes = File.ReadAllBytes(FilePath);
        var length = (int)BinaryPrimitives.ReadInt64LittleEndian(bytes);
        Assert.Equal(
            """{"__metadata__":{"k":"v"},"a":{"dtype":"F32","shape":[2],"data_offsets":[0,8]}}""",
            Encoding.UTF8.GetString(bytes, 8, length).TrimEnd()
        );
        Assert.Equal(0, length % 8);
        Assert.Equal([0, 0, 0x80, 0x3f, 0, 0, 0, 0xc0], bytes[(8 + length)..]);
    }

    [Theory]
    [InlineData("", "expected at least 8")]
    [InlineData("[]", "expected a StartObject")]
    [InlineData("{x", "not valid safetensors JSON")]
    [InlineData("""{"a":1}""", "expected a StartObject")]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[2]}}""",
        "lacks its dtype, its shape or its two data_offsets"
    )]
    [InlineData("""{"a":{"dtype":"Q7","shape":[2],"data_offsets":[0,8]}}""", "the unknown type Q7")]
    [InlineData("""{"a":{"dtype":"0","shape":[2],"data_offsets":[0,8]}}""", "the unknown type 0")]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[-2],"data_offsets":[0,8]}}""",
        "negative number -2"
    )]
    [InlineData(
        """{"a":{"dtype":"F32","shape":["2"],"data_offsets":[0,8]}}""",
        "a JSON token of type String"
    )]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[1.5],"data_offsets":[0,8]}}""",
        "not valid safetensors JSON"
    )]
    [InlineData("""{"a":{"dtype":"F32","shape":[2],"data_offsets":[0,8,9]}}""", "two data_offsets")]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[3],"data_offsets":[0,8]}}""",
        "takes 8 bytes, but its type and shape require 12"
    )]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[4611686018427387904,4],"data_offsets":[0,8]}}""",
        "more than the maximum size"
    )]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}""",
        "8 bytes follow the header"
    )]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[1],"data_offsets":[4,8]}}""",
        "It must start at byte 0"
    )]
    [InlineData("""{"a":{"dtype":"F32","shape":[2],"data_offsets":[8,0]}}""", "spans bytes 8 to 0")]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[4],"data_offsets":[0,16]}}""",
        "must end by byte 8, where the data ends"
    )]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[1],"data_offsets":[0,4]},"b":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}""",
        "'b' has invalid offsets: it spans bytes 0 to 4"
    )]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[1],"data_offsets":[0,4]},"a":{"dtype":"F32","shape":[1],"data_offsets":[4,8]}}""",
        "contains 'a' twice"
    )]
    [InlineData(
        """{"__metadata__":{"k":1},"a":{"dtype":"F32","shape":[2],"data_offsets":[0,8]}}""",
        "expected a String"
    )]
    [InlineData(
        """{"__metadata__":{"k":"1","k":"2"},"a":{"dtype":"F32","shape":[2],"data_offsets":[0,8]}}""",
        "contains the key 'k' twice"
    )]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[2],"shape":[2],"data_offsets":[0,8]}}""",
        "duplicate or unknown key 'shape'"
    )]
    [InlineData(
        """{"a":{"dtype":"F32","shape":[2],"data_offsets":[0,8]}} x""",
        "not valid safetensors JSON"
    )]
    public void A_malformed_header_is_rejected_saying_what_is_wrong(string header, string expected)
    {
        byte[] bytes = header.Length == 0 ? [1, 2, 3] : WithHeader(header, new byte[8]);
        File.WriteAllBytes(FilePath, bytes);
        var error = Assert.Throws<InvalidDataException>(() => SafetensorsFile.Read(FilePath));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.Contains("weights.safetensors", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(long.MaxValue)]
    [InlineData(-1)]
    [InlineData(1_000)]
    [InlineData(0)]
    public void A_header_length_past_the_file_takes_no_memory(long length)
    {
        var bytes = WithHeader("{}", []);
        BinaryPrimitives.WriteInt64LittleEndian(bytes, length);
        File.WriteAllBytes(FilePath, bytes);
        var error = Assert.Throws<InvalidDataException>(() => SafetensorsFile.Read(FilePath));
        Assert.Contains($"{length}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_truncation_of_a_file_is_rejected()
    {
        new SafetensorsFile([SafetensorsTensor.Of("a", [3], [1f, 2f, 3f])]).Write(FilePath);
        var bytes = File.ReadAllBytes(FilePath);
        for (var length = 0; length < bytes.Length; length++)
        {
            File.WriteAllBytes(FilePath, bytes[..length]);
            Assert.Throws<InvalidDataException>(() => SafetensorsFile.Read(FilePath));
        }
    }

    [Fact]
    public void A_write_that_fails_leaves_the_old_file_and_nothing_else()
    {
        var target = Path.Combine(_folder.FullName, "taken");
        Directory.CreateDirectory(target);
        Assert.ThrowsAny<IOException>(() =>
            new SafetensorsFile([SafetensorsTensor.Of("a", [1], [1f])]).Write(target)
        );
        Assert.Empty(_folder.GetFiles());
    }

    [Fact]
    public void Bytes_that_do_not_fit_the_shape_are_rejected_in_memory_too() =>
        Assert.Throws<ArgumentException>(() =>
            new SafetensorsFile([new SafetensorsTensor("a", SafetensorsType.F32, [2], new byte[7])])
        );

    private static byte[] Bytes((long[] Shape, SafetensorsType Type, int Seed) tensor)
    {
        var size = tensor.Type switch
        {
            SafetensorsType.F64 or SafetensorsType.I64 => 8,
            SafetensorsType.U8 => 1,
            _ => 4,
        };
        var bytes = new byte[tensor.Shape.Aggregate((long)size, (product, n) => product * n)];
        new Random(tensor.Seed).NextBytes(bytes);
        return bytes;
    }

    private static byte[] WithHeader(string header, byte[] data)
    {
        var text = Encoding.UTF8.GetBytes(header);
        return [.. BitConverter.GetBytes((long)text.Length), .. text, .. data];
    }
}
