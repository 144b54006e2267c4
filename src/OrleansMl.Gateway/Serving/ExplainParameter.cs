using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Operations;

namespace OrleansMl.Gateway.Serving;

/// <summary>Reads the parameter <c>explain</c>.</summary>
internal static class ExplainParameter
{
    // The parameter has no lists, and it is the only part of a prediction's body that is parsed as a document.
    private const int MaxBytes = 64 << 10;

    /// <summary>Reads the next JSON value, which may be null.</summary>
    /// <exception cref="InvalidInputException">The value is not a valid explanation request.</exception>
    public static ExplanationRequest? Read(ref Utf8JsonReader reader)
    {
        reader.Read();
        try
        {
            var end = reader;
            end.Skip();
            if (end.BytesConsumed - reader.TokenStartIndex > MaxBytes)
                throw new JsonException($"it is longer than {MaxBytes} bytes.");

            using var value = JsonDocument.ParseValue(ref reader);
            return OfText(value.RootElement.GetRawText());
        }
        catch (JsonException error)
        {
            throw Rejected(error);
        }
    }

    /// <summary>Reads the object's JSON.</summary>
    /// <exception cref="InvalidInputException">The value is not a valid explanation request.</exception>
    public static ExplanationRequest? OfText(string json)
    {
        try
        {
            return DocumentJson.Read<ExplanationRequest>(json);
        }
        catch (JsonException error)
        {
            throw Rejected(error);
        }
    }

    /// <summary>Reads a query parameter, which is a method's name or the object's JSON; null for null.</summary>
    /// <exception cref="InvalidInputException">It is neither.</exception>
    public static ExplanationRequest? OfQuery(string? text) =>
        text is null
            ? null
            : OfText(text.StartsWith('{') ? text : JsonSerializer.Serialize(new { method = text }));

    private static InvalidInputException Rejected(JsonException error) =>
        new(
            $"parameters.explain: expected an object with any of method ('occlusion', 'shapley' or 'shapley-sampling'), samples, baseline ('mean' or 'zero'), output, class, target, seed and patch: {error.Message}"
        );
}
