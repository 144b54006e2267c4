using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Engines.Onnx.Models;
using OrleansMl.Engines.Onnx.Serving.Preprocessing;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Derives a signature from a loaded session.</summary>
internal static class OnnxSignature
{
    /// <summary>The signature that callers see, in the graph's order; inputs that have a default come last.</summary>
    public static ModelSignature Of(InferenceSession session, GraphOutline outline)
    {
        var graph = new ModelSignature
        {
            Inputs =
            [
                .. session.InputNames.Select(name =>
                    Input(name, session.InputMetadata[name], outline)
                ),
                .. session
                    .OverridableInitializerMetadata.OrderBy(i => i.Key, StringComparer.Ordinal)
                    .Select(i => Input(i.Key, i.Value, outline) with { Optional = true }),
            ],
            Outputs =
            [
                .. session.OutputNames.Select(name =>
                    Tensor("output", name, session.OutputMetadata[name], outline)
                ),
            ],
        };
        if (CodecPreprocessor.Read(session) is { } codec)
        {
            CheckDeclared(codec.DescribeGraph(), graph);
            return codec.DescribeCalls();
        }
        return PreprocessedSignature.Read(session) is { } preprocessing
            ? PreprocessedSignature.Apply(graph, preprocessing)
            : graph;
    }

    /// <summary>Relaxes output declarations that an actual run contradicted. The engine only warns about such mismatches.</summary>
    public static ModelSignature Correct(
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> outputs
    ) => signature with { Outputs = [.. signature.Outputs.Zip(outputs, Correct)] };

    /// <summary>Checks a version's declared signature against its graph.</summary>
    public static void CheckDeclared(ModelSignature declared, ModelSignature graph)
    {
        Check("input", declared.Inputs, graph.Inputs);
        Check("output", declared.Outputs, graph.Outputs);
    }

    /// <summary>Whether a shape is one that the declared dimensions allow.</summary>
    public static bool Fits(IReadOnlyList<long> declared, IReadOnlyList<long> actual) =>
        declared.Count == actual.Count
        && declared.Zip(actual).All(d => d.First < 0 || d.Second < 0 || d.First == d.Second);

    private static TensorSignature Correct(TensorSignature declared, InferenceTensor actual) =>
        declared.AnyRank || Fits(declared.Shape, actual.Shape) ? declared
        : declared.Shape.Count != actual.Shape.Count
            ? declared with
            {
                Shape = [],
                Dimensions = [],
                AnyRank = true,
            }
        : declared with
        {
            Shape = [.. declared.Shape.Zip(actual.Shape, (a, b) => a == b ? a : -1)],
        };

    private static TensorSignature Input(string name, NodeMetadata metadata, GraphOutline outline)
    {
        var input = Tensor("input", name, metadata, outline);
        return input with
        {
            AllowsMissing = input.Datatype is "FP32" or "FP64" && outline.TakesMissing(name),
        };
    }

    private static TensorSignature Tensor(
        string what,
        string name,
        NodeMetadata metadata,
        GraphOutline outline
    )
    {
        if (!metadata.IsTensor)
            throw new InvalidInputException(
                $"the model's {what} '{name}' is {Describe(metadata.OnnxValueType)}, expected a tensor; export the model with tensors only."
            );
        var datatype = OnnxDatatypes.NameOf(metadata.ElementDataType)
            ?? throw new InvalidInputException(
                $"the model's {what} '{name}' has elements of type {metadata.ElementDataType}, expected one of {OnnxDatatypes.All}; add a Cast to the graph."
            );
        return new TensorSignature
        {
            Name = name,
            Datatype = datatype,
            Shape = [.. metadata.Dimensions.Select(d => d < 0 ? -1L : d)],
            Dimensions = [.. metadata.SymbolicDimensions.Select(d => d ?? "")],
            // The engine reports a scalar and an undeclared shape identically.
            AnyRank = metadata.Dimensions.Length == 0 && !outline.HasShape(name),
        };
    }

    private static string Describe(OnnxValueType type) =>
        type switch
        {
            OnnxValueType.ONNX_TYPE_SEQUENCE => "a sequence",
            OnnxValueType.ONNX_TYPE_MAP => "a map",
            OnnxValueType.ONNX_TYPE_OPTIONAL => "an optional value",
            OnnxValueType.ONNX_TYPE_SPARSETENSOR => "a sparse tensor",
            _ => type.ToString(),
        };

    private static void Check(
        string what,
        IReadOnlyList<TensorSignature> declared,
        IReadOnlyList<TensorSignature> graph
    )
    {
        var names = string.Join(", ", graph.Select(t => $"'{t.Name}'"));
        foreach (var tensor in declared)
        {
            var actual = graph.FirstOrDefault(t => t.Name == tensor.Name)
                ?? throw new InvalidInputException(
                    $"the signature declares the {what} '{tensor.Name}', which the model does not have. The model has {names}."
                );
            // An imported model's output shapes were measured, and the warm-up checks them against a run.
            var isMeasured = what == "output" && tensor.Dimensions is not null;
            if (
                tensor.Datatype != actual.Datatype
                || !(
                    isMeasured
                    || tensor.AnyRank
                    || actual.AnyRank
                    || Fits(tensor.Shape, actual.Shape)
                )
            )
                throw new InvalidInputException(
                    $"the signature declares the {what} {Describe(tensor)}, but the model has {Describe(actual)}. The datatype and shape must match."
                );
        }
        // Outputs may be left undeclared; an input can't be left out of a call.
        var missing = graph.FirstOrDefault(t => !t.Optional && declared.All(d => d.Name != t.Name));
        if (missing is not null && what == "input")
            throw new InvalidInputException(
                $"the model needs the {what} {Describe(missing)}, but its signature does not declare that input."
            );
    }

    private static string Describe(TensorSignature tensor) =>
        $"'{tensor.Name}' {tensor.Datatype}[{string.Join(", ", tensor.Shape)}]";
}
