using System.Buffers.Binary;
using System.IO.Hashing;
using OrleansMl.Contracts;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Engines.Torch.Tests.Graphs;
using OrleansMl.Engines.Torch.Tests.Native;
using OrleansMl.Updates.Images;

namespace OrleansMl.Engines.Torch.Tests.Photos;

public sealed class ImageDecoderTests : IDisposable
{
    private static readonly Dictionary<string, ImageResize> Variants = new()
    {
        ["stretch"] = new(36, 48),
        ["crop"] = new(31, 33) { ShortestEdge = 40, Filter = ResizeFilter.Bicubic },
        ["gray"] = new(32, 32) { Channels = 1, Filter = ResizeFilter.Lanczos },
    };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-photos-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Photos_decode_as_in_Pillow_and_truncated_ones_are_rejected()
    {
        Assert.SkipWhen(
            TestPython.FindPackages("PIL", "numpy") is null,
            "Pillow is not installed."
        );
        var script = Path.Combine(
            RepositoryRoot.Path,
            "tests/OrleansMl.Engines.Torch.Tests/Photos/photo_cases.py"
        );
        TestPython.Run([script, _folder.FullName]);
        var photos = _folder.GetFiles().Where(file => file.Extension != ".raw").ToList();

        Assert.Equal(33, photos.Count);
        Assert.All(photos, photo =>
        {
            var file = File.ReadAllBytes(photo.FullName);
            foreach (var (variant, resize) in Variants)
            {
                var pixels = new byte[resize.Length()];
                ImageDecoder.Decode(file, photo.Name, resize, pixels);
                var error = File.ReadAllBytes($"{photo.FullName}.{variant}.raw")
                    .Zip(pixels, (a, b) => Math.Abs(a - b))
                    .Average();
                Assert.True(error < 1, $"{variant}: the mean difference is {error} of 255");
            }

            foreach (var percent in (int[])[20, 50, 80])
                Assert.Contains(
                    "truncated",
                    Rejection(file[..(file.Length * percent / 100)]),
                    StringComparison.Ordinal
                );
        });
    }

    [Fact]
    public void An_unusable_file_is_named_with_the_cause()
    {
        var huge = PngEncoder.Encode(new byte[1], 1, 1, channels: 1);
        BinaryPrimitives.WriteInt32BigEndian(huge.AsSpan(16), 20_000);
        BinaryPrimitives.WriteInt32BigEndian(huge.AsSpan(20), 10_000);
        BinaryPrimitives.WriteUInt32BigEndian(
            huge.AsSpan(29),
            Crc32.HashToUInt32(huge.AsSpan(12, 17))
        );

        Assert.StartsWith(
            "a.jpg has 20,000 × 10,000 pixels",
            Rejection(huge),
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "a.jpg is in the HEIC format",
            Rejection([0, 0, 0, 24, .. "ftypheic\0\0\0\0mif1heic"u8]),
            StringComparison.Ordinal
        );
        Assert.StartsWith("a.jpg is empty", Rejection([]), StringComparison.Ordinal);
        Assert.StartsWith(
            "a.jpg is not a JPEG",
            Rejection([.. "<html>"u8]),
            StringComparison.Ordinal
        );
    }

    private static string Rejection(byte[] file) =>
        Assert.Throws<InvalidInputException>(() => ImageDecoder.Validate(file, "a.jpg")).Message;
}
