using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving;

/// <summary>The supported tensor <c>parameters</c>. Others are ignored.</summary>
/// <param name="Classes"><c>classification</c>: the number of top classes, or 0 for the raw tensor.</param>
/// <param name="IsBinary"><c>binary_data</c>, or null if unspecified.</param>
/// <param name="BinarySize"><c>binary_data_size</c> in bytes, or null if unspecified.</param>
internal readonly record struct TensorParameters(int Classes, bool? IsBinary, long? BinarySize)
{
    /// <summary>Reads the next JSON value, which must be an object or null.</summary>
    /// <exception cref="InvalidInputException">A parameter has an invalid type or value.</exception>
    public static TensorParameters Read(ref Utf8JsonReader reader, in JsonPlace where)
    {
        var read = default(TensorParameters);
        if (!ParameterReading.Enter(ref reader, where))
            return read;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("classification"u8))
            {
                reader.Read();
                if (
                    reader.TokenType != JsonTokenType.Number
                    || !reader.TryGetInt32(out var classes)
                    || classes < 1
                )
                    throw new InvalidInputException(
                        $"{where}: expected the parameter 'classification' to be an integer, 1 or more (the number of top classes to return)."
                    );
                read = read with { Classes = classes };
            }
            else if (reader.ValueTextEquals("binary_data"u8))
            {
                read = read with
                {
                    IsBinary = ParameterReading.Flag(ref reader, where, "binary_data"),
                };
            }
            else if (reader.ValueTextEquals("binary_data_size"u8))
            {
                read = read with
                {
                    BinarySize = ParameterReading.Integer(
                        ref reader,
                        where,
                        "binary_data_size",
                        long.MaxValue
                    ),
                };
            }
            else
            {
                reader.Skip();
            }
        }
        return read;
    }
}
