using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Graphs;
using OrleansMl.Engines.Torch.Graphs.Memory;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>Produces the input tensors of an imported graph.</summary>
internal static class GraphFeed
{
    /// <summary>A number of rows that few other dimensions have.</summary>
    private const int ProbeRows = 3;

    /// <summary>Returns a batch's features with the shapes and datatypes of the graph's inputs.</summary>
    public static IReadOnlyList<torch.Tensor> Of(ModelPlan plan, Batch batch) =>
        Of(plan, Split(plan, batch));

    /// <summary>Gives the result of <see cref="Split"/> the shapes and datatypes of the graph's inputs.</summary>
    public static IReadOnlyList<torch.Tensor> Of(
        ModelPlan plan,
        IReadOnlyList<torch.Tensor> features
    ) => [.. plan.Graph!.Inputs.Zip(features, Feed).SelectMany(tensors => tensors)];

    /// <summary>Returns a batch's floats for each of the graph's inputs: N × H × W × C for an image, and otherwise N × W.</summary>
    public static List<torch.Tensor> Split(ModelPlan plan, Batch batch)
    {
        var groups = InputGroup.Of(plan);
        var group = 0;
        var feature = 0;
        var column = 0L;
        List<torch.Tensor> tensors = [];
        foreach (var input in plan.Graph!.Inputs)
        {
            var members = groups[group].Inputs;
            var values = batch.Features[group];
            var width = members
                .Skip(feature)
                .Take(input.Features)
                .Sum(member => (long)member.Width);
            tensors.Add(
                members[0].Transform is ImageTransform ? values : values.narrow(1, column, width)
            );

            feature = feature + input.Features;
            column = column + width;
            if (feature == members.Count)
            {
                group = group + 1;
                feature = 0;
                column = 0;
            }
        }
        return tensors;
    }

    /// <summary>Runs a graph on constant inputs, and returns the dimensions of one row of a tensor.</summary>
    /// <exception cref="InvalidInputException">The graph fails, or the tensor's first dimension is not the batch.</exception>
    public static IReadOnlyList<long> MeasureRow(
        TrainableGraph graph,
        IReadOnlyList<GraphInput> inputs,
        string tensor
    )
    {
        var rows = graph.InputsOf([tensor]).Any(input => input.Shape() is [1, ..]) ? 1 : ProbeRows;
        using var compiled = CompiledGraph.Compile(
            graph.Model,
            [.. inputs.SelectMany(input => input.TensorNames())],
            [tensor],
            new Dictionary<string, torch.Tensor>(),
            torch.CPU,
            memory: new() { Streamed = FrozenMatrices.Of(graph, []) }
        );
        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        var shape = compiled
            .Run(
                [
                    .. inputs.SelectMany(input =>
                        Feed(
                            input with
                            {
                                IsChannelsFirst = false,
                                Layout = null,
                            },
                            torch.full(
                                [rows, .. input.RowShape],
                                input.NeutralValue(),
                                torch.ScalarType.Float32
                            )
                        )
                    ),
                ],
                training: false
            )[0]
            .shape;

        return shape.Length > 0 && shape[0] == rows
            ? shape[1..]
            : throw new InvalidInputException(
                $"The first dimension of the graph's tensor '{tensor}' is not the batch: for {rows} rows, its shape is [{string.Join(", ", shape)}]. Name another tensor in start_from.cut."
            );
    }

    private static IEnumerable<torch.Tensor> Feed(GraphInput input, torch.Tensor values)
    {
        if (input.Preprocessing is { PadId: not null } text)
            return TokenBatches
                .Pad(text, values)
                .Zip(text.Tensors(), (tensor, declared) => tensor.to(TypeOf(declared)));

        if (input.Layout is { } layout)
        {
            var padded = PaddedBatches.Pad(layout, values).to(TypeOf(input.Tensor));
            return
            [
                layout.IsRagged ? padded : padded.reshape([values.shape[0], .. input.RowShape]),
            ];
        }

        return
        [
            (values.Dimensions == 4 ? Pixels(values, input) : values)
                .reshape([values.shape[0], .. input.RowShape])
                .to(TypeOf(input.Preprocessing?.Values ?? input.Tensor)),
        ];
    }

    // Converting pixels leaves a rounding error, which a cast to integers would truncate.
    private static torch.Tensor Pixels(torch.Tensor pixels, GraphInput input)
    {
        var values = input.IsContinuous() ? pixels : pixels.round();
        return input.IsChannelsFirst ? values.permute(0, 3, 1, 2) : values;
    }

    private static torch.ScalarType TypeOf(TensorSignature tensor) =>
        tensor.Datatype switch
        {
            "FP32" => torch.ScalarType.Float32,
            "FP64" => torch.ScalarType.Float64,
            "BOOL" => torch.ScalarType.Bool,
            "UINT8" => torch.ScalarType.Byte,
            "INT8" => torch.ScalarType.Int8,
            "INT16" => torch.ScalarType.Int16,
            "INT32" => torch.ScalarType.Int32,
            _ => torch.ScalarType.Int64,
        };
}
