using System.Text.Json;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Core.Training.Tasks.LanguageModels;

/// <summary>What the import of a causal language model records for its training.</summary>
/// <param name="Logits">The tensor with the logits of all positions.</param>
/// <param name="EndId">The token that ends a text, if the model has one.</param>
public sealed record LanguageModelInfo(string Logits, int? EndId)
{
    /// <summary>The key in the ONNX file's <c>metadata_props</c>.</summary>
    public const string Key = "orleansml.language_model";

    /// <summary>The output with the scores of the token that follows a text.</summary>
    public const string Output = "next_token_logits";

    /// <summary>The template for conversations, if the model has one.</summary>
    public ChatTemplate? Chat { get; init; }

    /// <summary>Reads a model's metadata; null if it has none that is valid.</summary>
    public static LanguageModelInfo? Find(OnnxModel model) => Parse(model.FindMetadata(Key));

    /// <summary>Reads the metadata's value; null if it is not valid.</summary>
    public static LanguageModelInfo? Parse(string? json)
    {
        try
        {
            return
                JsonSerializer.Deserialize<LanguageModelInfo>(
                    json ?? "null",
                    JsonSerializerOptions.Web
                )
                    is { Logits: not null } info
                ? info
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public void WriteTo(OnnxModel model) =>
        model.SetMetadata(Key, JsonSerializer.Serialize(this, JsonSerializerOptions.Web));
}
