using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Federated.Core.Packaging;
using TorchSharp;

namespace OrleansMl.Worker.Packaging;

/// <summary>Synthetic examples, both as a device feeds them and as central training holds them.</summary>
/// <param name="Rows">The number of examples.</param>
/// <param name="Inputs">The values of each of the plan's inputs, by name.</param>
/// <param name="Targets">The target of each head.</param>
internal sealed record SampleBatch(
    int Rows,
    IReadOnlyDictionary<string, SampleColumn> Inputs,
    IReadOnlyList<SampleColumn> Targets
)
{
    /// <summary>The outputs of the graph of frozen features, if there is one.</summary>
    public IReadOnlyList<InferenceTensor> Features { get; init; } = [];

    /// <summary>By input, the output of its frozen encoder, which central training computes in ONNX Runtime too.</summary>
    public IReadOnlyDictionary<string, float[]> Embeddings { get; init; } =
        new Dictionary<string, float[]>();

    /// <summary>The inputs of the device's graphs, except the weights.</summary>
    public IReadOnlyList<InferenceTensor> Tensors =>
        [.. Inputs.Values.Concat(Targets).SelectMany(column => column.Tensors), .. Features];

    /// <summary>Generates a batch.</summary>
    public static SampleBatch Of(PackagePlan plan, LossGraph forward, int rows, int tokens)
    {
        var examples = new SampleExamples(plan, rows, tokens);
        return new(
            rows,
            forward
                .Columns.Index()
                .ToDictionary(
                    column => column.Item.Feature.Name,
                    column => examples.Of(column.Item, column.Index)
                ),
            [
                .. plan
                    .Model.Predicting()
                    .Select(head => examples.Of(head, LossExporter.TargetOf(head))),
            ]
        );
    }

    /// <summary>Returns the last example alone, for the device's graphs only.</summary>
    public SampleBatch Last()
    {
        return new(
            1,
            Inputs.ToDictionary(input => input.Key, input => Column(input.Value)),
            [.. Targets.Select(Column)]
        );

        SampleColumn Column(SampleColumn column) => new([.. column.Tensors.Select(Row)], []);

        InferenceTensor Row(InferenceTensor tensor) =>
            tensor with
            {
                Shape = [1, .. tensor.Shape.Skip(1)],
                Data =
                    tensor.Datatype == "BYTES"
                        ? TensorValues.OfBytes([TensorValues.Elements(tensor)[^1].ToArray()])
                        : tensor.Data[^(tensor.Data.Length / Rows)..],
            };
    }

    /// <summary>Returns the examples as tensors of the caller's dispose scope.</summary>
    public Batch ToTorch(ModelPlan plan) =>
        new(
            Rows,
            [
                .. InputGroup
                    .Of(plan)
                    .Select(group =>
                        group.Inputs is [var only]
                            ? FeatureOf(only)
                            : torch.cat([.. group.Inputs.Select(FeatureOf)], 1)
                    ),
            ],
            [
                .. plan.Heads.Zip(Targets, (head, target) =>
                    torch
                        .tensor(target.Encoded)
                        .view(head.Shape.Count == 0 ? [Rows] : [Rows, -1])
                        .to(head.Type is FeatureType.Category ? torch.int64 : torch.float32)
                ),
            ]
        );

    private torch.Tensor FeatureOf(InputPlan input)
    {
        var values = torch
            .tensor(Embeddings.GetValueOrDefault(input.Name) ?? Inputs[input.Name].Encoded)
            .view(Rows, -1);
        return input.Transform switch
        {
            ImageTransform image => values.view(Rows, image.Height, image.Width, image.Channels),
            CategoryTransform => values.view(Rows).to(torch.int64),
            VectorTransform { Encoder: not null } vector => (
                values - torch.tensor(vector.Shift.ToArray())
            ) / torch.tensor(vector.Scale.ToArray()),
            _ => values,
        };
    }
}
