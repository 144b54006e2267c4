using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Serving.Importing;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Engines.Onnx.Serving.Preprocessing;

/// <summary>Derives the signature that callers see from a graph's signature and its preprocessing.</summary>
internal static class PreprocessedSignature
{
    /// <summary>Returns the preprocessing in a model's metadata, or null if there is none.</summary>
    public static ModelPreprocessing? Read(InferenceSession session) =>
        session.ModelMetadata.CustomMetadataMap.TryGetValue(
            ModelPreprocessing.MetadataKey,
            out var json
        ) && ModelPreprocessing.Parse(json) is { Inputs.Count: > 0 } preprocessing
            ? preprocessing
            : null;

    /// <summary>Replaces the graph inputs that the preprocessing fills with the inputs that it takes, and the outputs that it converts with their predictions.</summary>
    /// <exception cref="InvalidInputException">The preprocessing does not fit the graph.</exception>
    public static ModelSignature Apply(ModelSignature graph, ModelPreprocessing preprocessing)
    {
        var inputs = graph.Inputs.ToList();
        foreach (var step in preprocessing.Inputs)
        {
            var filled = step.Tensors().Select(name => Find(inputs, step, name)).ToList();
            var position = inputs.IndexOf(filled[0]);
            inputs[position] = Column(step.Name, TensorDatatypes.Bytes, filled[0]) with
            {
                Kind = step is ImageInput ? ColumnKind.ImageFile : ColumnKind.Text,
                Preprocessed = true,
            };
            if (step is TextInput { Pair: { } second })
                inputs.Insert(position + 1, inputs[position] with { Name = second });

            inputs.RemoveAll(filled.Contains);
        }

        var names = inputs.Select(input => input.Name).ToList();
        if (names.Find(name => names.IndexOf(name) != names.LastIndexOf(name)) is { } repeated)
            throw new InvalidInputException(
                $"the model's preprocessing gives two inputs the name '{repeated}'."
            );

        foreach (var step in preprocessing.Outputs ?? [])
            graph = graph with
            {
                Outputs = Postprocess(
                    graph.Outputs,
                    step,
                    inputs.Count == 1 ? preprocessing.Inputs[0] : null
                ),
            };

        var signature = graph with { Inputs = inputs };
        if (
            Encoders.InputOf(signature) is { Kind: ColumnKind.Text } text
            && graph.Outputs.All(output => output.Name != Encoders.TokenCount)
        )
        {
            var count = Column(Encoders.TokenCount, "INT64", text) with { Auxiliary = true };
            signature = signature with { Outputs = [.. graph.Outputs, count] };
        }
        return MeasuredSignature.WithAnyRows(signature);
    }

    private static IReadOnlyList<TensorSignature> Postprocess(
        IReadOnlyList<TensorSignature> outputs,
        OutputPostprocessing step,
        InputPreprocessing? only
    ) =>
        only?.Name == step.Input
        && outputs.All(output => output.Name != step.Name)
        && outputs.Any(output =>
            output.Name == step.Tensor && output.Datatype == "FP32" && step.Fits(only, output.Shape)
        )
            ? step.Apply(outputs)
            : throw new InvalidInputException(
                $"the postprocessing of '{step.Name}' needs '{step.Input}' as the model's only input and fitting FP32 scores in '{step.Tensor}', but the graph returns {string.Join(", ", outputs.Select(output => $"'{output.Name}' {output.Datatype}[{string.Join(", ", output.Shape)}]"))}."
            );

    private static TensorSignature Column(string name, string datatype, TensorSignature rowsOf) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [rowsOf.Shape[0], 1],
            Dimensions = [rowsOf.Dimensions![0], ""],
        };

    private static TensorSignature Find(
        List<TensorSignature> inputs,
        InputPreprocessing step,
        string name
    )
    {
        var tensor = inputs.Find(input => input.Name == name)
            ?? throw new InvalidInputException(
                $"the preprocessing of '{step.Name}' fills the input '{name}', but the graph's inputs are {string.Join(", ", inputs.Select(input => $"'{input.Name}'"))}."
            );

        string[] datatypes =
            step is ImageInput ? ["UINT8", "FP32"] : ["INT64", "INT32", "FP32", "BOOL"];
        long[] shape = step is ImageInput { Resize: var size }
            ? [-1, size.Height, size.Width, size.Channels]
            : [-1, -1];
        if (
            !datatypes.Contains(tensor.Datatype)
            || !OnnxSignature.Fits(shape, tensor.Shape)
            || tensor.Shape[0] > 1
        )
            throw new InvalidInputException(
                $"the graph's input '{name}' is {tensor.Datatype}[{string.Join(", ", tensor.Shape)}], but the preprocessing of '{step.Name}' needs {string.Join(" or ", datatypes)} with the shape [{string.Join(", ", shape)}]."
            );
        return tensor;
    }
}
