using OrleansMl.Contracts.Models;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>Checks whether a signature permits batching.</summary>
public static class BatchShapes
{
    /// <summary>Returns why batching is impossible even if the owner enables it, or null if it is possible.</summary>
    public static string? FindBatchingObstacle(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        var inputs = signature.Inputs.Where(input => !input.Optional).ToList();
        if (inputs.Count == 0 || signature.Outputs.Count == 0)
            return "the model has no inputs or no outputs";
        if (signature.RowByRow)
            return "the model file has a fixed batch size of 1, so each row is run separately";
        foreach (var input in inputs)
        {
            if (input.AnyRank)
                return $"input '{input.Name}' has no shape in the model file";
            if (input.Shape is not [< 0, ..])
                return Fixed("input", input);
        }
        foreach (var output in signature.Outputs)
        {
            if (!output.AnyRank && output.Shape is not [< 0, ..])
                return Fixed("output", output);
        }
        var first = inputs[0];
        var name = ProbeShapes.NameOf(inputs[0], 0);
        foreach (var tensor in inputs.Concat(signature.Outputs.Where(output => !output.AnyRank)))
        {
            var other = ProbeShapes.NameOf(tensor, 0);
            if (name.Length > 0 && other.Length > 0 && other != name)
                return $"the first dimension of '{first.Name}' is named '{name}', but the first dimension of '{tensor.Name}' is named '{other}'";
        }
        return null;
    }

    /// <summary>Why the file does not declare that output rows belong to input rows; null: it does. It decides for versions without a recorded batching check.</summary>
    public static string? FindRowAlignmentRisk(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        foreach (var tensor in signature.Inputs.Concat(signature.Outputs))
        {
            if (tensor.Optional)
                continue;
            if (tensor.AnyRank)
                return $"output '{tensor.Name}' has no shape in the model file";
            // In models trained here, the first dimension is always the batch.
            if (tensor.Dimensions is not null && ProbeShapes.NameOf(tensor, 0).Length == 0)
                return $"the first dimension of '{tensor.Name}' is unnamed in the model file, so output rows cannot be matched to input rows";
        }
        return null;
    }

    private static string Fixed(string what, TensorSignature tensor) =>
        $"{what} '{tensor.Name}' with shape [{string.Join(", ", tensor.Shape)}] does not have a variable first dimension";
}
