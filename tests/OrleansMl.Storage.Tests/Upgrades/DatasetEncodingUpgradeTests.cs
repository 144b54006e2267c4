using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Deltas;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Tests.Upgrades;

public sealed class DatasetEncodingUpgradeTests
{
    private const string Western = "4 rows; encoded as windows-1252";

    [Theory]
    [InlineData(Western, "windows-1252")]
    [InlineData("1 row; semicolons between values; text in windows-1252", "windows-1252")]
    [InlineData("1,200 rows; separated by tabs; decimal comma; encoded as utf-16be", "utf-16be")]
    [InlineData("80 rows; encoded as shift_jis (in 2 files, from a.csv on)", "shift_jis")]
    [InlineData("4 rows; separated by semicolons", null)]
    [InlineData("'a; encoded as koi8-r' is text", null)]
    public void A_version_gets_the_encoding_that_its_note_names(string note, string? expected)
    {
        var manifest = Manifest("warning: something else", note);

        var whole = Upgrade(new { manifest })["manifest"]!;
        var packed = UpgradePacked(manifest, basis: null)["header"]!;

        Assert.Equal(expected, (string?)whole["form"]!["encoding"]);
        Assert.Equal(expected, (string?)packed["form"]!["encoding"]);
        Assert.Equal(",", (string?)packed["form"]!["decimalMark"]);
    }

    [Theory]
    [InlineData(Western, true)]
    [InlineData("4 rows", null)]
    public void A_version_that_shares_the_note_of_its_base_has_its_encoding(
        string note,
        bool? expected
    )
    {
        var packed = UpgradePacked(Manifest(note), basis: Manifest(Western));

        Assert.Equal(expected, (bool?)packed["hasBaseEncoding"]);
    }

    [Theory]
    [InlineData("2 rows", true)]
    [InlineData("2 rows; encoded as utf-16", null)]
    public void An_append_that_names_no_encoding_keeps_that_of_its_base(string note, bool? expected)
    {
        var packed = UpgradePacked(Manifest(note) with { Parent = 1 }, basis: Manifest(Western));

        Assert.Equal(expected, (bool?)packed["hasBaseEncoding"]);
    }

    private static DatasetManifest Manifest(params string[] notes) =>
        new()
        {
            Id = new("cafes", 1),
            Schema = [],
            Shards = [],
            Splits = new(),
            Statistics = [],
            Rows = 4,
            Bytes = 0,
            Reading = notes,
            Form = new() { DecimalMark = "," },
        };

    private static JsonNode UpgradePacked(DatasetManifest manifest, DatasetManifest? basis)
    {
        var packed = new
        {
            Header = ManifestDelta.HeaderOf(manifest),
            Delta = ManifestDelta.Encode(manifest, basis),
            Base = basis?.Id.Version,
        };
        return Upgrade(new { packed })["packed"]!;
    }

    private static JsonObject Upgrade(object state) =>
        ListedUpgrade.Apply(
            "DatasetVersionState",
            DatasetEncodingUpgrade.Apply,
            JsonSerializer.Serialize(state, ContractsJson.Options)
        );
}
