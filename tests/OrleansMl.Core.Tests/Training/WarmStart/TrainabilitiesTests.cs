using OrleansMl.Core.Graphs;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Tests.Training.WarmStart;

public sealed class TrainabilitiesTests
{
    [Theory]
    [InlineData('.')]
    [InlineData('/')]
    public void A_graph_is_grouped_by_the_blocks_of_its_largest_module(char separator)
    {
        string[] modules =
        [
            "bert.embeddings.words",
            .. Enumerable.Range(0, 24).Select(i => $"bert.encoder.layer.{i / 8}.dense{i % 8}"),
            "heads.head",
        ];
        List<GraphParameter> weights =
        [
            .. modules
                .SelectMany(module => new[] { $"{module}.weight", $"{module}.bias" })
                .Select(path => new GraphParameter(path, path.Replace('.', separator), [5])),
        ];

        var groups = Trainabilities.Group(weights);

        Assert.Equal(
            [
                "bert.embeddings 10",
                "bert.encoder.layer.0 80",
                "bert.encoder.layer.1 80",
                "bert.encoder.layer.2 80",
                "heads.head 10",
            ],
            groups.Select(group => $"{group.Name.Replace(separator, '.')} {group.Parameters}")
        );
    }

    [Fact]
    public void The_trunk_and_the_heads_of_a_configured_network_make_up_its_parameters()
    {
        const string config = """
            model: m
            dataset: d
            input_features: all
            output_features: [{ name: y, type: number }]
            combiner: { hidden: [4] }
            """;
        var dataset = Manifests.Of("d", [Manifests.Number("x"), Manifests.Number("y")]);

        var found = Trainabilities.Of(TrainingPlanner.Plan(config, dataset).Model);

        var sizes = found.Groups.ToDictionary(group => group.Name, group => group.Parameters ?? 0);
        Assert.Equal(5L, sizes["heads.y"]);
        Assert.Equal(found.Parameters, sizes["trunk"] + sizes["heads"]);
        Assert.DoesNotContain("inputs.x", sizes.Keys);
    }
}
