using System.Text.Json;
using OrleansMl.Cli.Serving;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Cli.Tests.Serving;

public sealed class ScoredOutputTests
{
    private static readonly ModelSignature Signature = new()
    {
        Inputs = [],
        Outputs =
        [
            Tensor("status", "BYTES", -1),
            Tensor("status_probabilities", "FP32", -1, 2),
            Tensor("price", "FP32", -1),
            Tensor("floor", "INT64", -1),
            Tensor("floor_probabilities", "FP32", -1, 2),
        ],
        ClassLabels = ["no", "yes"],
    };

    [Fact]
    public void The_classes_of_a_signature_belong_to_its_first_category_output_only()
    {
        Assert.Equal(Signature.ClassLabels, ScoredOutput.Of(Signature, "status").Labels);
        Assert.Equal(FeatureType.Number, ScoredOutput.Of(Signature, "price").Type);
        Assert.Empty(ScoredOutput.Of(Signature, "floor").Labels);
    }

    [Fact]
    public void Integer_labels_are_scored_when_the_classes_are_unknown()
    {
        var tally = Score("floor", ("3", "3"), ("4", "3"));

        Assert.Equal(1, tally.Confusion!.Correct);
    }

    [Fact]
    public void The_positive_class_is_named()
    {
        var tally = Score("status", ("True", "yes"), ("no", "no"));

        Assert.Equal(2, tally.Confusion!.Correct);
        Assert.Contains("the positive class 'yes'", string.Join(' ', tally.Notes()));
    }

    [Fact]
    public void Labels_that_match_no_class_are_named_with_their_row_counts()
    {
        var tally = Score("status", ("maybe", "yes"), ("maybe", "no"), ("no", "no"));

        Assert.Contains("no class of the model: 'maybe' (2 rows)", string.Join(' ', tally.Notes()));
    }

    private static EvaluationAccumulator Score(
        string output,
        params (string Truth, string Predicted)[] rows
    )
    {
        var tally = new EvaluationAccumulator(
            ScoredOutput.Of(Signature, output),
            null,
            new ExampleKeys(null)
        );
        foreach (var (truth, predicted) in rows)
            tally.Add(
                new ScoredExample(
                    JsonSerializer.SerializeToElement(truth),
                    predicted,
                    [0.5f, 0.5f],
                    null
                )
            );
        return tally;
    }

    private static TensorSignature Tensor(string name, string datatype, params long[] shape) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = shape,
        };
}
