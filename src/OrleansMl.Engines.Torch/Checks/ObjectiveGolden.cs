using System.Text;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Graphs;
using OrleansMl.Engines.Torch.Graphs.Memory;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Checks;

/// <summary>Computes the served outputs of a model with an objective in the interpreter, so that its export can be verified.</summary>
internal static class ObjectiveGolden
{
    private static readonly Dictionary<torch.ScalarType, string> Datatypes = new()
    {
        [torch.ScalarType.Float32] = "FP32",
        [torch.ScalarType.Float64] = "FP64",
        [torch.ScalarType.Int64] = "INT64",
        [torch.ScalarType.Int32] = "INT32",
        [torch.ScalarType.Int16] = "INT16",
        [torch.ScalarType.Int8] = "INT8",
        [torch.ScalarType.Byte] = "UINT8",
        [torch.ScalarType.Bool] = "BOOL",
    };

    /// <summary>Returns the sample for the tables' raw rows.</summary>
    public static GoldenSample Of(TrainedModelParameters trained, TrainingTables tables)
    {
        var plan = trained.Plan;
        var graph = trained.Plan.Graph!;
        var model = GraphAssembly.ForServing(trained.Graph!, graph).Model;
        GraphAssembly.AddAdapters(model.Graph, graph.Adapters);

        // Rounding may change a label, so labels are compared only if there is nothing else.
        var all = graph.Served!.Outputs;
        var floats = all.Where(output => output.Datatype is "FP32" or "FP64").ToList();
        List<string> outputs = [.. (floats.Count > 0 ? floats : all).Select(output => output.Name)];

        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        using var assembler = new BatchAssembler(tables.RawSplit, plan);
        var batch = assembler.Assemble([.. Enumerable.Range(0, (int)tables.RawInputs[0].Shape[0])]);
        var features = GraphFeed.Split(plan, batch);
        if (
            plan.Inputs is [{ Transform: TokenTransform { Encoding: not null } tokens }]
            && graph.Inputs[0].Pair is null
        )
            features[0] = Tokenize(tokens, tables.RawInputs[0]);

        using var compiled = CompiledGraph.Compile(
            model,
            [.. graph.Inputs.SelectMany(input => input.TensorNames())],
            outputs,
            trained.Parameters.ToDictionary(
                array => array.Name,
                array => torch.tensor(array.Values.ToArray(), [.. array.Shape])
            ),
            torch.CPU,
            memory: new()
            {
                Streamed = FrozenMatrices.Of(
                    trained.Graph!,
                    trained.Parameters.Select(array => array.Name)
                ),
            }
        );
        var results = compiled.Run(GraphFeed.Of(plan, features), training: false);

        return new GoldenSample(
            [
                .. tables.RawInputs.Where(
                    (_, i) => graph.Inputs.ElementAtOrDefault(i)?.IsLossOnly != true
                ),
            ],
            [
                .. outputs.Zip(results, (name, result) =>
                    ToTensor(name, result, GoldenSample.MaxRawValues)
                ),
            ]
        )
        {
            HasRawOutputs = true,
        };
    }

    /// <summary>Copies a tensor's shape and its first elements.</summary>
    public static InferenceTensor ToTensor(
        string name,
        torch.Tensor tensor,
        long maxValues = long.MaxValue
    ) =>
        new()
        {
            Name = name,
            Datatype = Datatypes[tensor.dtype],
            Shape = tensor.shape,
            Data = tensor
                .flatten()
                .narrow(0, 0, Math.Min(maxValues, tensor.numel()))
                .cpu()
                .clone()
                .bytes.ToArray(),
        };

    /// <summary>The served model tokenizes a request's text, where training encodes a whole example.</summary>
    private static torch.Tensor Tokenize(TokenTransform tokens, InferenceTensor texts)
    {
        var rows = TensorValues.Elements(texts);
        var values = new float[rows.Count * tokens.Width];
        foreach (var (row, text) in rows.Index())
            tokens.Write(Encoding.UTF8.GetString(text.Span), values.AsSpan(row * tokens.Width));

        return torch.tensor(values).view(rows.Count, -1);
    }
}
