using System.Text.Json;
using OrleansMl.Core.Graphs;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>What the import of a causal language model records for its training.</summary>
/// <param name="Logits">The tensor with the logits of all positions.</param>
/// <param name="EndId">The token that ends a text, if the model has one.</param>
public sealed record LanguageModelInfo(string Logits, int? EndId)
{
    private const string Key = "orleansml.language_model";

    /// <summary>Reads a model's metadata; null if it has none that is valid.</summary>
    public static LanguageModelInfo? Find(OnnxModel model)
    {
        try
        {
            return
                JsonSerializer.Deserialize<LanguageModelInfo>(
                    model.FindMetadata(Key) ?? "null",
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
