using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Tests.Training.WarmStart;

public sealed class StartRulesTests
{
    private const string First = """
        model: fashion
        dataset: fashion
        input_features: [{ name: image, type: image, encoder: { type: mlp, hidden: [32] } }]
        output_features: [{ name: label, type: category }]
        """;

    [Theory]
    [InlineData("rows: new", "'rows: new' requires an earlier model version")]
    [InlineData("distillation: 1", "distillation requires a teacher model")]
    [InlineData("start_from: fashion@1\nreplay: 5", "this setting keeps a model from forgetting")]
    [InlineData(
        "start_from: fashion@1\nrows: new",
        "has no new rows since model fashion@1 was trained on"
    )]
    [InlineData(
        "start_from: { model: fashion@1, rates: { trunc: 0 } }",
        "the network has no trainable part 'trunc'; did you mean 'trunk'?"
    )]
    [InlineData(
        "start_from: { model: fashion@1, rates: { trunk: 0, heads: 0 } }",
        "every part of the network is frozen"
    )]
    [InlineData(
        "start_from: fashion@1\ntrainer: { optimizer: { type: newton } }",
        "converges to the same weights from any starting point"
    )]
    [InlineData("workers: 1000", "expected an integer from 1 to 256")]
    [InlineData(
        "online: { topic: clicks }\nworkers: 2",
        "this setting does not apply to online training"
    )]
    public void An_invalid_start_is_reported_with_its_key(string keys, string message)
    {
        var error = Assert.Throws<InvalidInputException>(() => Plan($"{First}\n{keys}"));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_network_with_no_matching_weights_is_rejected()
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            Plan($"{First.Replace("[32]", "[16]")}\nstart_from: fashion@1")
        );
        Assert.Contains(
            "That version reads the columns 'image'",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Trees_continue_from_trees_with_the_inputs_and_classes_that_they_know()
    {
        const string Trees = """
            model: m
            dataset: customers
            input_features: [{ name: age, type: number }, { name: city, type: category }]
            output_features: [{ name: segment, type: category }]
            model_type: trees
            """;
        var customers = Manifests.Of(
            "customers",
            Manifests.Number("age"),
            Manifests.Values("city", ColumnKind.Text, ("Bern", 600), ("Rom", 400)),
            Manifests.Values("segment", ColumnKind.Text, ("gold", 300), ("none", 700))
        );
        var start = new ModelStart("m@1", TrainingPlanner.Plan(Trees, customers).Model, null);
        Reject("", "m@1 is a boosted tree model; set 'model_type: trees'", "model_type: trees");
        Reject(
            "",
            "the trees of m@1 also need the columns 'city'",
            ", { name: city, type: category }"
        );
        Reject(
            "trees: { monotone_constraints: { age: 1 } }",
            "trained without this monotone constraint on 'age'"
        );
        Reject("distillation: 1", "applies only to a neural network's weights");

        void Reject(string more, string message, string without = "\n\n")
        {
            var yaml =
                $"{Trees.Replace(without, "", StringComparison.Ordinal)}\nstart_from: m@1\n{more}";
            var error = Assert.Throws<InvalidInputException>(() =>
                TrainingPlanner.Plan(yaml, customers, start: start)
            );
            Assert.Contains(message, error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Trees_inherit_omitted_settings()
    {
        const string Trees = """
            model: m
            dataset: d
            input_features: [{ name: age, type: number }]
            output_features: [{ name: y, type: number }]
            model_type: trees
            """;
        var dataset = Manifests.Of("d", Manifests.Number("age"), Manifests.Number("y"));
        var tuned = TrainingPlanner.Plan(
            $"{Trees}\ntrees: {{ num_iterations: 900, num_leaves: 4, lambda_l1: 1e-7, lambda_l2: 10, monotone_constraints: {{ age: 1 }} }}",
            dataset
        );
        var start = new ModelStart("m@1", tuned.Model, null);
        var config = TrainingConfigParser.Parse(
            $"{Trees}\nstart_from: m@1\ntrees: {{ num_leaves: 31 }}"
        );

        var plan = TrainingPlanner.Plan(config, dataset, start: start);

        var expected = tuned.Model.Trees! with { NumIterations = 100, NumLeaves = 31 };
        Assert.Equivalent(expected, plan.Model.Trees);
        Assert.Equivalent(
            expected,
            TrainingConfigParser.Parse(CompletedConfiguration.Write(config, plan)).Trees
        );
        Assert.Contains("trees.lambda_l2 = 10", plan.Notes[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void Omitted_settings_are_inherited_from_the_version_and_the_check_shows_the_rest()
    {
        const string Yaml = """
            model: fashion
            dataset: fashion
            start_from: fashion@1
            input_features: all
            output_features: [{ name: label, type: category }]
            """;
        var config = TrainingConfigParser.Parse(Yaml);
        var plan = Plan(Yaml);
        Assert.Equal(32, plan.Model.Inputs[0].Width);
        Assert.Equal(["Warm start from fashion@1: all inputs and outputs match."], plan.Notes);
        Assert.Contains(
            "epochs: 10",
            TrainingCheck.Of(config, Manifests.Fashion(), plan).Configuration,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Fine_tuning_on_another_dataset_says_that_forgetting_is_not_measured()
    {
        var earlier = TrainingPlanner.Plan(First, Manifests.Fashion()).Model;
        var start = new ModelStart("fashion@1", earlier, new DatasetVersionId("last-year", 1));

        var plan = TrainingPlanner.Plan(
            $"{First}\nstart_from: fashion@1",
            Manifests.Fashion(),
            start: start
        );

        Assert.Matches("not measure forgetting.*last-year@1", string.Join('\n', plan.Notes));
    }

    private static TrainingPlan Plan(string yaml) =>
        TrainingPlanner.Plan(
            yaml,
            Manifests.Fashion(),
            start: new ModelStart(
                "fashion@1",
                TrainingPlanner.Plan(First, Manifests.Fashion()).Model,
                new DatasetVersionId("fashion", Manifests.Fashion().Id.Version)
            )
        );
}
