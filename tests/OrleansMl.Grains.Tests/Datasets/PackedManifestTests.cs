using OrleansMl.Contracts.Datasets;
using OrleansMl.Grains.Datasets;

namespace OrleansMl.Grains.Tests.Datasets;

public sealed class PackedManifestTests
{
    [Theory]
    [InlineData(true, "windows-1252")]
    [InlineData(false, null)]
    public void A_version_has_the_encoding_of_its_base_only_if_the_storage_says_so(
        bool hasBaseEncoding,
        string? expected
    )
    {
        var basis = new DatasetManifest
        {
            Id = new("cafes", 1),
            Schema = [],
            Shards = [],
            Splits = new(),
            Statistics = [],
            Rows = 0,
            Bytes = 0,
            Form = new() { Encoding = "windows-1252" },
        };
        var packed = PackedManifest.Of(basis with { Id = new("cafes", 2), Form = null }, basis);

        var manifest = (packed with { HasBaseEncoding = hasBaseEncoding }).Unpack(basis);

        Assert.Equal(expected, manifest.Form?.Encoding);
    }
}
