using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving;

/// <summary>Parses individual parameters. Errors give the parameter's name, location and expected value.</summary>
internal static class ParameterReading
{
    /// <summary>Enters the next object. Returns false for null.</summary>
    public static bool Enter(ref Utf8JsonReader reader, in JsonPlace where)
    {
        reader.Read();
        return reader.TokenType switch
        {
            JsonTokenType.Null => false,
            JsonTokenType.StartObject => true,
            _ => throw new InvalidInputException(
                $"{where}: expected 'parameters' to be an object."
            ),
        };
    }

    /// <summary>Reads a boolean; null means unspecified.</summary>
    public static bool? Flag(ref Utf8JsonReader reader, in JsonPlace where, string name)
    {
        reader.Read();
        return reader.TokenType switch
        {
            JsonTokenType.True => true,
            JsonTokenType.False => false,
            JsonTokenType.Null => null,
            _ => throw new InvalidInputException(
                $"{where}: expected the parameter '{name}' to be true or false."
            ),
        };
    }

    /// <summary>Reads a non-negative integer.</summary>
    public static long Integer(
        ref Utf8JsonReader reader,
        in JsonPlace where,
        string name,
        long most
    )
    {
        reader.Read();
        return
            reader.TokenType == JsonTokenType.Number
            && reader.TryGetInt64(out var value)
            && value >= 0
            && value <= most
            ? value
            : throw new InvalidInputException(
                $"{where}: expected the parameter '{name}' to be an integer from 0 to {most}."
            );
    }
}
