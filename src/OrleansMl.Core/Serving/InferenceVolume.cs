using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving;

/// <summary>A request's size relative to one whose variable dimensions are all 1. A batch of 32 has volume 32.</summary>
public static class InferenceVolume
{
    /// <summary>The largest product of variable dimensions over the inputs, at least 1.</summary>
    public static long Of(ModelSignature signature, IReadOnlyList<InferenceTensor> inputs)
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(inputs);
        var largest = 1L;
        // Indexes spare each prediction the enumerators.
        for (var i = 0; i < inputs.Count; i++)
        {
            var tensor = inputs[i];
            for (var j = 0; j < signature.Inputs.Count; j++)
            {
                var input = signature.Inputs[j];
                if (input.Name == tensor.Name)
                    largest = Math.Max(largest, VariableElements(input.Shape, tensor.Shape));
            }
        }
        return largest;
    }

    private static long VariableElements(IReadOnlyList<long> declared, IReadOnlyList<long> actual)
    {
        var product = 1L;
        for (var i = 0; i < declared.Count && i < actual.Count; i++)
        {
            if (declared[i] < 0)
                product *= actual[i];
        }
        return product;
    }
}
