using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>JSON numbers are untyped, so they are parsed directly as the model's datatype to avoid intermediate rounding.</summary>
internal static class NumberTypes
{
    /// <summary>Checks whether any numeric input declares a datatype other than the model's.</summary>
    public static bool Differ(IReadOnlyList<InferenceTensor> inputs, ModelSignature signature)
    {
        for (var i = 0; i < inputs.Count; i++)
        {
            // Most requests list inputs in the model's order.
            if (
                i < signature.Inputs.Count
                && signature.Inputs[i].Name == inputs[i].Name
                && signature.Inputs[i].Datatype == inputs[i].Datatype
            )
                continue;
            if (Of(signature, inputs[i].Name, inputs[i].Datatype) != inputs[i].Datatype)
                return true;
        }
        return false;
    }

    /// <summary>Returns the datatype to parse an input as: the model's, if both it and the declared one are numeric.</summary>
    public static string Of(ModelSignature? signature, string name, string datatype)
    {
        if (signature is null || !IsNumber(datatype))
            return datatype;
        foreach (var input in signature.Inputs)
        {
            if (input.Name == name)
                return IsNumber(input.Datatype) ? input.Datatype : datatype;
        }
        return datatype;
    }

    private static bool IsNumber(string datatype) =>
        datatype is not ("BOOL" or "BYTES") && TensorElements.SizeOf(datatype) is not null;
}
