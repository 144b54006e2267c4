using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Rounds.Clusters;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds.Clusters;

public sealed class ClusterSharesTests
{
    private const int Size = 70_001;

    private static readonly UpdateLayout All = ClusterTensors.Repeat(
        UpdateLayout.Of([new ParameterSpec("w", [Size], true)]),
        3
    );

    [Theory]
    [InlineData(UpdateEncoding.Float32)]
    [InlineData(UpdateEncoding.Int8)]
    [InlineData(UpdateEncoding.Int4)]
    [InlineData(UpdateEncoding.RandomMask)]
    public void The_model_that_an_update_changes_is_found_in_any_encoding(UpdateEncoding encoding)
    {
        for (var cluster = 0; cluster < 3; cluster++)
        {
            using var update = Write(encoding, cluster);
            Assert.Equal(cluster, ClusterShares.FindChosen(update, 3));
        }
        using var nothing = Write(encoding);
        Assert.Null(ClusterShares.FindChosen(nothing, 3));
    }

    [Fact]
    public void An_update_of_two_models_is_rejected()
    {
        using var update = Write(UpdateEncoding.Float32, 0, 2);

        var error = Assert.Throws<InvalidDataException>(() => ClusterShares.FindChosen(update, 3));

        Assert.Contains("both model 0 and model 2", error.Message);
    }

    /// <summary>Changes the last tenth of some models.</summary>
    private static UpdateFile Write(UpdateEncoding encoding, params int[] clusters)
    {
        var codec = UpdateCodecs.Create(
            new DeviceEncoding
            {
                Encoding = encoding,
                Share = 0.1,
                Seed = 3,
            }
        );
        var delta = new float[All.Elements];
        foreach (var cluster in clusters)
            delta.AsSpan((cluster * Size) + (Size * 9 / 10), Size / 10).Fill(0.25f);
        var random = new SplitMix64(1);
        var builder = new SafetensorsBuilder();
        codec.Encode(All, delta, [], ref random, builder);
        return UpdateFile.Open(builder.ToBytes(new Dictionary<string, string>()), All, codec);
    }
}
