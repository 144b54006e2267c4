using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Tests;

public sealed class DenseNetworksTests
{
    private const string Table = """
        model: table
        dataset: table
        input_features:
          - { name: age, type: number }
          - { name: member, type: binary }
          - { name: taste, type: vector }
        output_features: [{ name: bought, type: binary }]
        combiner: { type: concat, hidden: [8], activation: tanh }
        """;

    private static DatasetManifest TableData() =>
        Manifests.Of(
            "table",
            Manifests.Number("age", mean: 40, deviation: 10),
            Manifests.Values("city", ColumnKind.Text, ("Bern", 600), ("Oslo", 400)),
            Manifests.Values("member", ColumnKind.Boolean, ("true", 700), ("false", 300)),
            Manifests.Vector("taste", 4),
            Manifests.Values("bought", ColumnKind.Boolean, ("false", 900), ("true", 100)),
            Manifests.Number("spent", mean: 7, deviation: 2),
            Manifests.Number("change")
        );

    [Fact]
    public void Layers_of_an_image_network_have_the_names_and_sizes_of_its_weights_file()
    {
        var plan = TrainingPlanner
            .Plan(
                """
                model: fashion
                dataset: fashion
                input_features:
                  - name: image
                    type: image
                    preprocessing: { scaling: standardize }
                    encoder: { type: mlp, hidden: [200, 100] }
                output_features: [{ name: label, type: category }]
                """,
                Manifests.Fashion()
            )
            .Model;

        var network = DenseNetworks.TryOf(plan)!;

        // A pixel p of 0 to 255 becomes (p / 255 − mean) / deviation, by the manifest's 0.25 and 0.5.
        Assert.Equal(1 / 127.5, Assert.Single(network.Scale), 1e-12);
        Assert.Equal(-0.5, Assert.Single(network.Shift), 1e-12);
        Assert.Equal(DenseLoss.Softmax, network.Loss);
        Assert.Equal(
            [DenseActivation.Relu, DenseActivation.Relu, DenseActivation.None],
            network.Layers.Select(layer => layer.Activation)
        );
        Assert.Equal(
            ParameterNames.Of(plan).Select(p => $"{p.Name} {string.Join('x', p.Shape)}"),
            network.Layers.SelectMany(layer =>
                new[]
                {
                    $"{layer.Weight} {layer.Outputs}x{layer.Inputs}",
                    $"{layer.Bias} {layer.Outputs}",
                }
            )
        );
    }

    [Fact]
    public void Table_columns_are_concatenated_each_with_its_own_scale()
    {
        var network = DenseNetworks.TryOf(TrainingPlanner.Plan(Table, TableData()).Model)!;

        Assert.Equal((6, DenseLoss.Sigmoid), (network.Inputs, network.Loss));
        Assert.Equal([0.1, 1, 0.25, 0.25, 0.25, 0.25], network.Scale.Select(s => Math.Round(s, 9)));
        Assert.Equal([-4, 0, -0.5, -0.5, -0.5, -0.5], network.Shift);
        Assert.Equal([10, 0, 20, 20, 20, 20], network.Limit);
        Assert.Equal(
            [(6, 8, DenseActivation.Tanh), (8, 1, DenseActivation.None)],
            network.Layers.Select(layer => (layer.Inputs, layer.Outputs, layer.Activation))
        );
    }

    [Fact]
    public void An_unscaled_numeric_output_is_trained_with_squared_error()
    {
        var plan = TrainingPlanner.Plan(
            Table.Replace("{ name: bought, type: binary }", "{ name: change, type: number }"),
            TableData()
        );

        Assert.Equal(DenseLoss.Squared, DenseNetworks.TryOf(plan.Model)!.Loss);
    }

    [Theory]
    [InlineData("activation: tanh", "dropout: 0.5")]
    [InlineData("activation: tanh", "normalization: batch")]
    [InlineData("name: age, type: number", "name: city, type: category")]
    [InlineData("type: binary }]", "type: binary, loss: { class_weights: balanced } }]")]
    [InlineData("type: binary }]", "type: binary }, { name: change, type: number }]")]
    [InlineData("{ name: bought, type: binary }", "{ name: spent, type: number }")]
    public void A_network_that_a_device_would_train_differently_is_not_a_dense_network(
        string from,
        string to
    )
    {
        Assert.Contains(from, Table, StringComparison.Ordinal);
        var plan = TrainingPlanner.Plan(Table.Replace(from, to), TableData());

        Assert.Null(DenseNetworks.TryOf(plan.Model));
    }
}
