using System.Runtime.InteropServices;
using System.Security.Cryptography;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring.Descriptors;

/// <summary>Derives small tensors from an input with one file or text per row.</summary>
internal static class ByteInputs
{
    /// <summary>Returns each row's size in bytes, or NaN if its value is missing.</summary>
    public static InferenceTensor Sizes(InferenceTensor input) =>
        Numbers(
            input.Name,
            [
                .. TensorValues
                    .Elements(input)
                    .Select(value => value.IsEmpty ? double.NaN : value.Length),
            ]
        );

    /// <summary>Returns each row's SHA-256, by which datasets identify image files.</summary>
    public static InferenceTensor Hashes(InferenceTensor input) =>
        input with
        {
            Name = $"{input.Name}_sha256",
            Data = TensorValues.OfTexts(
                TensorValues
                    .Elements(input)
                    .Select(value =>
                        value.IsEmpty ? "" : Convert.ToHexStringLower(SHA256.HashData(value.Span))
                    )
            ),
        };

    public static InferenceTensor Numbers(string name, double[] values) =>
        new()
        {
            Name = name,
            Datatype = "FP64",
            Shape = [values.Length, 1],
            Data = MemoryMarshal.AsBytes<double>(values).ToArray(),
        };
}
