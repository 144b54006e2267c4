using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Versions;

namespace OrleansMl.Core.Tests.Serving;

/// <summary>Release 0.2.0 stored no data requirement, and named the time column only in the description of the joined rows.</summary>
public sealed class DataRequirementTests
{
    private static readonly FeatureOrigin Rain = new()
    {
        View = "rain@1",
        Name = "rain",
        Keys = ["city"],
    };

    private static readonly DatasetManifest Joined = new()
    {
        Id = new DatasetVersionId("late-rows", 4),
        Schema = [],
        Shards = [],
        Splits = new SplitPolicy(),
        Statistics = [],
        Rows = 0,
        Bytes = 0,
        Source = "trips@2 with what was known at 'driver's start'",
        Origin = new DatasetOrigin { Hash = "", Datasets = [new("trips", 2), new("rain", 7)] },
    };

    [Theory]
    [InlineData("dataset: trips, time: \"driver's start\", features: [rain]", "trips@2")]
    [InlineData("dataset: late-rows", "late-rows@4")]
    public void A_released_version_gets_its_source_and_time_from_its_training_rows(
        string data,
        string source
    )
    {
        var version = new ModelVersionSnapshot
        {
            Id = new ModelVersionId("late", 1),
            Onnx = ArtifactId.Of("x"u8),
            Lineage = new ModelLineage
            {
                Dataset = Joined.Id,
                Config =
                    $"{{ model: late, {data}, input_features: all, output_features: [{{ name: late, type: binary }}] }}",
            },
            Signature = new ModelSignature
            {
                Inputs =
                [
                    new TensorSignature
                    {
                        Name = "rain_mm",
                        Column = "rain (mm)",
                        Datatype = "FP32",
                        Shape = [-1, 1],
                        Feature = Rain,
                    },
                ],
                Outputs = [],
            },
        };

        var requirement = DataRequirements.Derive(version, Joined);

        Assert.Equal((source, "driver's start"), ($"{requirement.Source}", requirement.Time));
        Assert.Equal(
            [
                new InputSource
                {
                    Input = "rain_mm",
                    Column = "rain (mm)",
                    Feature = Rain,
                },
            ],
            requirement.Inputs
        );
    }
}
