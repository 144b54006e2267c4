using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Grains.Tests.Datasets;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>A minimal trained network, y = w·x + b, with its dataset and configuration.</summary>
internal static class KnownNetwork
{
    public static readonly DatasetVersionId Dataset = new("lines", 1);

    private const string Config = """
        model: fashion
        dataset: lines
        input_features: [{ name: x, type: number }]
        output_features: [{ name: y, type: number }]
        """;

    /// <summary>w = 1, b = 2.</summary>
    public static SafetensorsFile Weights { get; } =
        new([
            SafetensorsTensor.Of("heads.y.0.weight", [1, 1], [1f]),
            SafetensorsTensor.Of("heads.y.0.bias", [1], [2f]),
        ]);

    /// <summary>Imports the dataset and returns the network's lineage.</summary>
    public static async Task<ModelLineage> ImportAsync(GrainCluster cluster)
    {
        await cluster
            .Dataset(Dataset.Name)
            .CommitAsync(
                TestDatasets.Commit("lines") with
                {
                    Schema = [Column("x"), Column("y")],
                    Statistics =
                    [
                        new SplitStatistics
                        {
                            Split = "train",
                            Rows = 100,
                            Columns = [Statistics("x"), Statistics("y")],
                        },
                    ],
                },
                GrainCluster.Cancel
            );
        return new ModelLineage { Config = Config, Dataset = Dataset };
    }

    private static DatasetColumn Column(string name) =>
        new() { Name = name, Kind = ColumnKind.Number };

    private static ColumnStatistics Statistics(string name) =>
        new()
        {
            Column = name,
            Count = 100,
            Mean = 0,
            StandardDeviation = 1,
            Minimum = -3,
            Maximum = 3,
        };
}
