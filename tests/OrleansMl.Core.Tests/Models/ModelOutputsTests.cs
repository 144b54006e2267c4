using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Models.Outputs;

namespace OrleansMl.Core.Tests.Models;

public sealed class ModelOutputsTests
{
    private static readonly ModelSignature Heads = Signature(
        "classification",
        Tensor("late", "BOOL", -1),
        Tensor("late_probability", "FP32", -1),
        Tensor("pet", "BYTES", -1),
        Tensor("pet_probabilities", "FP32", -1, 2),
        Tensor("price", "FP32", -1),
        Tensor("floor", "INT64", -1),
        Tensor("floor_probabilities", "FP32", -1, 2)
    );

    [Fact]
    public void Tensors_are_grouped_and_the_listed_classes_belong_to_the_first_category() =>
        Assert.Equal(
            [
                "late Binary late_probability false,true",
                "pet Category pet_probabilities cat,dog",
                "price Plain  ",
                "floor Category floor_probabilities ",
            ],
            ModelOutputs
                .Describe(Heads)
                .Select(o =>
                    $"{o.Name} {o.Kind} {o.Probabilities?.Name} {string.Join(',', o.Classes)}"
                )
        );

    [Fact]
    public void A_response_with_only_the_second_category_does_not_get_the_classes_of_the_first() =>
        Assert.Equal(
            ["0", "1"],
            ModelOutputs.FindClasses(Heads, Response(Heads.Outputs.TakeLast(2)))!.Value.Classes
        );

    [Theory]
    [InlineData("logits")]
    [InlineData("token_probabilities")]
    public void A_graphs_original_outputs_after_the_predictions_are_auxiliary(string name)
    {
        var extra = Tensor(name, "FP32", -1, 2) with { Auxiliary = true };
        var classifier = Signature("classification", Heads.Outputs[2], Heads.Outputs[3], extra);
        var regression = Signature("regression", Heads.Outputs[4], extra) with { ClassLabels = [] };

        Assert.Equal(
            [OutputKind.Category, OutputKind.Auxiliary],
            ModelOutputs.Describe(classifier).Select(o => o.Kind)
        );
        Assert.Equal(
            "pet_probabilities",
            ModelOutputs
                .FindClasses(classifier, Response(classifier.Outputs.Reverse()))
                ?.Scores?.Name
        );
        Assert.Equal(
            [OutputKind.Plain, OutputKind.Auxiliary],
            ModelOutputs.Describe(regression).Select(o => o.Kind)
        );
        Assert.Null(ModelOutputs.FindClasses(regression, Response(regression.Outputs)));
        Assert.Null(ModelOutputs.FindProbabilities(regression));
    }

    private static List<InferenceTensor> Response(IEnumerable<TensorSignature> outputs) =>
        [
            .. outputs.Select(output => new InferenceTensor
            {
                Name = output.Name,
                Datatype = output.Datatype,
                Shape = [0, .. output.Shape.Skip(1)],
                Data = default,
            }),
        ];

    private static ModelSignature Signature(string task, params TensorSignature[] outputs) =>
        new()
        {
            Inputs = [],
            Outputs = outputs,
            Task = task,
            ClassLabels = ["cat", "dog"],
        };

    private static TensorSignature Tensor(string name, string datatype, params long[] shape) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = shape,
        };
}
