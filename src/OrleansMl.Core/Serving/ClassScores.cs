using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving;

/// <summary>Keeps NaN scores from becoming a class: the largest of them, or a comparison with a threshold, yields an arbitrary one.</summary>
public static class ClassScores
{
    /// <summary>Returns the outputs to compute: the requested ones first, then the class scores that they lack. Empty means all.</summary>
    public static IReadOnlyList<string> AddTo(
        IReadOnlyList<string> requested,
        ModelSignature signature
    )
    {
        ArgumentNullException.ThrowIfNull(requested);
        ArgumentNullException.ThrowIfNull(signature);
        if (requested.Count == 0)
            return requested;

        var scores = signature.Outputs.Where(output =>
            IsScore(output.Name, output.Datatype, signature)
        );
        return [.. requested.Union(scores.Select(output => output.Name))];
    }

    /// <summary>Describes the first NaN among a classifier's scores, or the first overflow of a regression; null if there is none.</summary>
    public static string? FindNaN(ModelSignature signature, IReadOnlyList<InferenceTensor> outputs)
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(outputs);
        for (var i = 0; i < outputs.Count; i++)
        {
            var output = outputs[i];
            if (HasNaN(output) && IsScore(output.Name, output.Datatype, signature))
                return Describe(output);
            if (
                signature.Task == "regression"
                && HasOverflow(signature, output)
                && signature.Outputs.Any(each => each.Name == output.Name && !each.Auxiliary)
            )
                return $"the prediction in '{output.Name}' is not a finite number. Check for input values that are far outside the training data.";
        }
        return null;
    }

    /// <summary>Checks a tensor from which a class is about to be chosen.</summary>
    /// <exception cref="InvalidInputException">It contains NaN.</exception>
    public static void Require(InferenceTensor scores)
    {
        ArgumentNullException.ThrowIfNull(scores);
        if (HasNaN(scores))
            throw new InvalidInputException(Describe(scores));
    }

    /// <summary>Returns whether a tensor contains NaN.</summary>
    internal static bool HasNaN(InferenceTensor tensor) =>
        !tensor.Data.IsEmpty
        && tensor.Datatype switch
        {
            "FP32" => TensorPrimitives.IsNaNAny(MemoryMarshal.Cast<byte, float>(tensor.Data.Span)),
            "FP64" => TensorPrimitives.IsNaNAny(MemoryMarshal.Cast<byte, double>(tensor.Data.Span)),
            "FP16" => TensorPrimitives.IsNaNAny(MemoryMarshal.Cast<byte, Half>(tensor.Data.Span)),
            _ => false,
        };

    // An imported model may pass a missing input on as NaN. A trained one, whose inputs name their kind, never does.
    private static bool HasOverflow(ModelSignature signature, InferenceTensor output) =>
        !IsFinite(output)
        && (
            signature.Inputs.Any(input => input.Kind is not null)
            || TensorValues.Numbers(output).Any(double.IsInfinity)
        );

    private static bool IsFinite(InferenceTensor tensor) =>
        tensor.Data.IsEmpty
        || tensor.Datatype switch
        {
            "FP32" => TensorPrimitives.IsFiniteAll(
                MemoryMarshal.Cast<byte, float>(tensor.Data.Span)
            ),
            "FP64" => TensorPrimitives.IsFiniteAll(
                MemoryMarshal.Cast<byte, double>(tensor.Data.Span)
            ),
            _ => true,
        };

    private static bool IsScore(string name, string datatype, ModelSignature signature)
    {
        if (datatype is not ("FP32" or "FP64" or "FP16"))
            return false;
        if (signature.ProbabilitiesOutput is { } probabilities)
            return name == probabilities;

        return signature.LabelOutput is not null
            || signature.ClassLabels.Count > 0
            || signature.Task is "classification" or "binary"
            || name.Contains("_probabilit", StringComparison.Ordinal);
    }

    private static string Describe(InferenceTensor scores)
    {
        var numbers = TensorValues.Numbers(scores);
        var row = scores.Shape is [> 1 and var rows, ..]
            ? $" for the row at index {Array.FindIndex(numbers, double.IsNaN) / (numbers.Length / rows)}"
            : "";
        return $"the scores in '{scores.Name}' are NaN{row}, so no class can be predicted. Check for input values that the model cannot handle, such as all zeros or very large numbers.";
    }
}
