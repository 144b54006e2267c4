using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Preprocessing;

/// <summary>The steps that ONNX cannot express: decoding images, tokenizing text, and relating predictions to them. A model's file stores them as metadata.</summary>
/// <param name="Inputs">The inputs that are preprocessed. Other inputs reach the graph unchanged.</param>
public sealed record ModelPreprocessing(IReadOnlyList<InputPreprocessing> Inputs)
{
    /// <summary>The key in the ONNX file's <c>metadata_props</c>.</summary>
    public const string MetadataKey = "orleansml.preprocessing";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        AllowOutOfOrderMetadataProperties = true,
        Converters =
        {
            new JsonStringEnumConverter<ResizeFilter>(
                JsonNamingPolicy.CamelCase,
                allowIntegerValues: false
            ),
        },
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        // Ignoring a step that a later release added would change the predictions.
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    /// <summary>The steps after the graph; null if there are none. Other outputs reach the caller unchanged.</summary>
    public IReadOnlyList<OutputPostprocessing>? Outputs { get; init; }

    /// <summary>Parses and validates the metadata's value.</summary>
    /// <exception cref="InvalidInputException">The value is malformed or out of range.</exception>
    public static ModelPreprocessing Parse(string json)
    {
        try
        {
            var parsed = JsonSerializer.Deserialize<ModelPreprocessing>(json, Json);
            if (
                parsed is null
                || parsed.Inputs.Any(input => input is null)
                || parsed.Outputs?.Any(output => output is null) == true
            )
                throw new JsonException("expected an object, but found null.");

            foreach (var input in parsed.Inputs)
                input.Validate();
            return parsed;
        }
        catch (Exception error) when (error is JsonException or NotSupportedException)
        {
            throw new InvalidInputException(
                $"the model's metadata '{MetadataKey}' is invalid: {error.Message}",
                error
            );
        }
    }

    /// <summary>Returns the metadata's value.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, Json);
}
