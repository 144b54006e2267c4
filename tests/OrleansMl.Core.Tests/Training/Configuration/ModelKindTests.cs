using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Tests.Training.Configuration;

public sealed class ModelKindTests
{
    private static readonly DatasetManifest Customers = Manifests.Of(
        "customers",
        1_000,
        0,
        Manifests.Number("income", missing: 5),
        Manifests.Values("left", ColumnKind.Boolean, ("False", 900), ("True", 100))
    );

    [Theory]
    [InlineData(
        "trees: { num_leaves: 4 }",
        "trees: this setting applies only to boosted trees; add model_type: trees."
    )]
    [InlineData("model_type: ensemble", "model_type: an ensemble requires members")]
    [InlineData("members: [{}]", "this setting applies only to ensembles")]
    [InlineData(
        "model_type: trees\ncombiner: { hidden: [4] }",
        "combiner: this setting applies only to neural networks"
    )]
    [InlineData(
        "model_type: trees\ntrainer: { epochs: 4 }",
        "trainer.epochs: this setting does not apply to model_type: trees"
    )]
    [InlineData(
        "model_type: trees\nworkers: 4",
        "workers: this setting cannot be combined with model_type: trees"
    )]
    [InlineData(
        "model_type: trees\ntrees: { monotone_constraints: { incone: 1 } }",
        "unknown input 'incone'; did you mean 'income'?"
    )]
    [InlineData(
        "model_type: trees\ntrees: { num_leafs: 4 }",
        "unknown key 'num_leafs'; did you mean 'num_leaves'?"
    )]
    [InlineData(
        "model_type: trees\ntrees: { early_stopping_rounds: 4 }",
        "has no validation rows for early stopping"
    )]
    [InlineData(
        "model_type: ensemble\nmembers: [{ model_type: trees, trainer: { epochs: 3 } }]",
        "members[0].trainer.epochs: this setting does not apply to model_type: trees"
    )]
    [InlineData(
        "cross_validation: { folds: 3, tried: 4 }",
        "expected at most 3 (the number of folds), got 4"
    )]
    [InlineData("cross_validation: 1", "cross_validation.folds: expected an integer from 2 to 50")]
    public void Incompatible_settings_are_rejected_by_name(string keys, string expected)
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            TrainingPlanner.Plan(
                $$"""
                model: m
                dataset: customers
                input_features: [{ name: income, type: number }]
                output_features: [{ name: left, type: binary }]
                {{keys}}
                """,
                Customers
            )
        );
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }
}
