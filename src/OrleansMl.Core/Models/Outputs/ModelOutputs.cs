using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Models.Outputs;

/// <summary>
/// Names and decodes a model's output tensors; no other class knows the convention. A category is <c>NAME</c> with
/// <c>NAME_probabilities</c>, and a boolean is <c>NAME</c> with <c>NAME_probability</c>. An imported classifier's signature names its
/// label and its probabilities instead. Outputs marked as <see cref="TensorSignature.Auxiliary"/> may follow the predictions.
/// </summary>
public static class ModelOutputs
{
    private const string CategorySuffix = "_probabilities";
    private const string BinarySuffix = "_probability";

    private static readonly string[] Booleans = ["false", "true"];

    /// <summary>Returns the name of the tensor with a category's probabilities.</summary>
    public static string ProbabilitiesName(string output) => output + CategorySuffix;

    /// <summary>Returns the name of a tensor or column with one probability per row.</summary>
    public static string ProbabilityName(string output) => output + BinarySuffix;

    /// <summary>Returns every tensor name that an output can occupy, whatever its type.</summary>
    public static IEnumerable<string> ReservedNames(string output) =>
        [output, ProbabilityName(output), ProbabilitiesName(output)];

    /// <summary>Whether a tensor's name says that it holds probabilities, in this convention or in a converter's.</summary>
    public static bool SuggestsProbabilities(string tensor)
    {
        ArgumentNullException.ThrowIfNull(tensor);
        return tensor.Contains("probabilit", StringComparison.Ordinal);
    }

    /// <summary>Groups a signature's tensors into logical outputs, in the signature's order.</summary>
    public static IReadOnlyList<ModelOutput> Describe(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        if (signature.Outputs.Any(tensor => tensor.Name == signature.LabelOutput))
            return DescribeImportedClassifier(signature);

        var names = signature.Outputs.Select(tensor => tensor.Name).ToHashSet();
        var paired = signature
            .Outputs.Where(tensor => LabelNameOf(tensor) is { } label && names.Contains(label))
            .ToLookup(LabelNameOf);
        return
        [
            .. signature
                .Outputs.Where(tensor => !paired[LabelNameOf(tensor)].Contains(tensor))
                .Select(tensor =>
                    Describe(signature, tensor, paired[tensor.Name].FirstOrDefault())
                ),
        ];
    }

    /// <summary>Counts the tensors that carry predictions.</summary>
    public static int CountPredictionTensors(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        return signature.Outputs.Count(static output => !output.Auxiliary);
    }

    /// <summary>Returns the logical output that a tensor belongs to; null if the signature has no such tensor.</summary>
    public static ModelOutput? Find(ModelSignature signature, string tensor) =>
        Describe(signature)
            .FirstOrDefault(output =>
                output.Name == tensor || output.Probabilities?.Name == tensor
            );

    /// <summary>Returns the first tensor with the probabilities of a prediction; null if there is none.</summary>
    public static TensorSignature? FindProbabilities(ModelSignature signature) =>
        Describe(signature)
            .Where(output => output.Kind is not OutputKind.Auxiliary)
            .Select(output =>
                output.Probabilities ?? (IsNamedScore(output.Value) ? output.Value : null)
            )
            .FirstOrDefault(tensor => tensor is not null);

    /// <summary>Finds the first classifier among the tensors of a response, which may be a subset of the signature's; null if there is none.</summary>
    public static ClassTensors? FindClasses(
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> tensors
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(tensors);
        if (Named(tensors, signature.LabelOutput) is { } imported)
            return new ClassTensors(
                imported,
                Named(tensors, signature.ProbabilitiesOutput),
                signature.ClassLabels,
                IsBinary: false
            );

        foreach (var scores in tensors)
        {
            if (Decode(signature, tensors, scores) is { } found)
                return found;
        }

        var classes = signature.ClassLabels;
        var unnamed = tensors.FirstOrDefault(tensor =>
            IsFloat(tensor.Datatype)
            && tensor.Shape is [_, > 0 and var width]
            && width == classes.Count
            && !IsAuxiliary(signature, tensor)
        );
        return unnamed is null ? null : new ClassTensors(null, unnamed, classes, IsBinary: false);
    }

    /// <summary>Whether a response has a predicted class together with its probabilities.</summary>
    public static bool HasLabeledClasses(IReadOnlyList<InferenceTensor> tensors) =>
        tensors.Any(scores =>
            Named(tensors, Parse(scores.Name, scores.Datatype, scores.Shape).Label) is not null
        );

    private static List<ModelOutput> DescribeImportedClassifier(ModelSignature signature) =>
        [
            .. signature
                .Outputs.Where(tensor => tensor.Name != signature.ProbabilitiesOutput)
                .Select(tensor =>
                    tensor.Name == signature.LabelOutput
                        ? new ModelOutput(OutputKind.Category, tensor)
                        {
                            Probabilities = signature.Outputs.FirstOrDefault(other =>
                                other.Name == signature.ProbabilitiesOutput
                            ),
                            Classes = signature.ClassLabels,
                        }
                        : new ModelOutput(OutputKind.Auxiliary, tensor)
                ),
        ];

    private static ModelOutput Describe(
        ModelSignature signature,
        TensorSignature value,
        TensorSignature? probabilities
    )
    {
        if (value.Auxiliary)
            return new ModelOutput(OutputKind.Auxiliary, value);

        probabilities ??= value;
        var kind = KindOf(probabilities);
        return new ModelOutput(kind, value)
        {
            Probabilities = kind is OutputKind.Plain ? null : probabilities,
            Classes = ClassesOf(signature, kind, probabilities.Name),
        };
    }

    private static ClassTensors? Decode(
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> tensors,
        InferenceTensor scores
    )
    {
        var (kind, name) = Parse(scores.Name, scores.Datatype, scores.Shape);
        if (kind is OutputKind.Plain || scores.Shape.Count == 0 || IsAuxiliary(signature, scores))
            return null;

        var label = Named(tensors, name);
        if (
            label is not { Datatype: "BYTES" or "INT64" or "INT32" or "BOOL" }
            || !IsSingle(label.Shape)
        )
            label = null;

        var classes = ClassesOf(signature, kind, scores.Name);
        if (kind is OutputKind.Category && classes.Count != scores.Shape[1])
            classes = [.. Enumerable.Range(0, (int)scores.Shape[1]).Select(i => $"{i}")];
        return new ClassTensors(label, scores, classes, kind is OutputKind.Binary);
    }

    // A signature has one list of classes. It belongs to the first category, if there is one.
    private static IReadOnlyList<string> ClassesOf(
        ModelSignature signature,
        OutputKind kind,
        string tensor
    )
    {
        var owner = signature.Outputs.FirstOrDefault(other => KindOf(other) is OutputKind.Category);
        if (kind is OutputKind.Binary)
            return owner is null && signature.ClassLabels.Count == 2
                ? signature.ClassLabels
                : Booleans;
        return owner is null || owner.Name == tensor ? signature.ClassLabels : [];
    }

    private static bool IsAuxiliary(ModelSignature signature, InferenceTensor tensor) =>
        signature.Outputs.Any(output => output.Auxiliary && output.Name == tensor.Name);

    private static OutputKind KindOf(TensorSignature tensor) =>
        tensor.Auxiliary
            ? OutputKind.Plain
            : Parse(tensor.Name, tensor.Datatype, tensor.Shape).Kind;

    private static string? LabelNameOf(TensorSignature tensor) =>
        tensor.Auxiliary ? null : Parse(tensor.Name, tensor.Datatype, tensor.Shape).Label;

    /// <summary>Returns the kind of probabilities that a tensor holds, and the name that their label would have.</summary>
    private static (OutputKind Kind, string? Label) Parse(
        string name,
        string datatype,
        IReadOnlyList<long> shape
    )
    {
        if (!IsFloat(datatype))
            return (OutputKind.Plain, null);
        if (name.EndsWith(CategorySuffix, StringComparison.Ordinal) && shape.Count is 0 or 2)
            return (OutputKind.Category, name[..^CategorySuffix.Length]);
        return name.EndsWith(BinarySuffix, StringComparison.Ordinal) && IsSingle(shape)
            ? (OutputKind.Binary, name[..^BinarySuffix.Length])
            : (OutputKind.Plain, null);
    }

    private static InferenceTensor? Named(IReadOnlyList<InferenceTensor> tensors, string? name) =>
        name is null ? null : tensors.FirstOrDefault(tensor => tensor.Name == name);

    private static bool IsNamedScore(TensorSignature tensor) =>
        IsFloat(tensor.Datatype) && SuggestsProbabilities(tensor.Name);

    private static bool IsFloat(string datatype) => datatype is "FP16" or "FP32" or "FP64";

    private static bool IsSingle(IReadOnlyList<long> shape) => shape.Skip(1).All(size => size == 1);
}
