using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Tensors;

/// <summary>Lets a request of tensors omit an input that allows missing values, as a request of rows can.</summary>
public static class OmittedInputs
{
    /// <summary>A short request must not make the server allocate much more than it received.</summary>
    private const long MaxValues = 2_000_000;

    /// <summary>Adds a tensor of missing values for each such input. Validation reports what is still wrong with the request.</summary>
    public static InferenceRequest Fill(ModelSignature signature, InferenceRequest request)
    {
        if (
            request.Inputs is not [{ Shape: [>= 0 and var rows, ..] }, ..] given
            || given.Count >= signature.Inputs.Count
            || rows > MaxValues / (signature.Inputs.Count - given.Count)
        )
            return request;

        var names = given.Select(tensor => tensor?.Name).ToHashSet(StringComparer.Ordinal);
        var added = signature
            .Inputs.Where(input =>
                input is { Optional: false, Feature: null, Shape: [-1] or [-1, 1] }
                && !names.Contains(input.Name)
            )
            .Select(input => CreateMissing(input, (int)rows))
            .OfType<InferenceTensor>()
            .ToList();
        return added.Count == 0 ? request : request with { Inputs = [.. given, .. added] };
    }

    private static InferenceTensor? CreateMissing(TensorSignature input, int rows)
    {
        Span<byte> value = stackalloc byte[ModelInput.ElementBytes];
        if (!new ModelInput(input).TryWriteMissing(value, out var size))
            return null;

        var data = new byte[rows * size];
        for (var at = 0; at < data.Length; at += size)
            value[..size].CopyTo(data.AsSpan(at));
        return new InferenceTensor
        {
            Name = input.Name,
            Datatype = input.Datatype,
            Shape = [rows, .. input.Shape.Skip(1)],
            Data = data,
        };
    }
}
