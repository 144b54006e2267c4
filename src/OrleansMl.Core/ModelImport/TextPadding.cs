using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Core.ModelImport;

/// <summary>How a model's texts are padded.</summary>
/// <param name="PadId">The padding token.</param>
/// <param name="Length">The length of every padded text, if it is fixed.</param>
/// <param name="IsHarmless">Whether a text has the same result alone and padded to the length of a longer one.</param>
internal sealed record TextPadding(int PadId, int? Length, bool IsHarmless)
{
    /// <summary>Finds the padding that reproduces the model's own results.</summary>
    /// <exception cref="InvalidInputException">The model needs padding on the left.</exception>
    public static TextPadding Find(
        ModelConfiguration files,
        JsonNode file,
        TextTokenizer tokenizer,
        TokenGraphInputs inputs,
        PaddingProbe probe,
        (int Tokens, string? Source) limit
    )
    {
        var stated = ConfigValue.Parse("tokenizer.json", file["padding"]?.ToJsonString());
        var ofTokenizer = (files.SpecialToken("pad") is { } pad ? tokenizer.IdOf(pad) : null)
            ?? stated["pad_id"].Integer();
        var ofGraph = FindGraphPadId(files, tokenizer);

        // A graph recognizes padding by the ID in config.json. One that reads the padding was trained with the tokenizer's.
        var masked = ofGraph ?? ofTokenizer ?? tokenizer.PadId;
        var read = ofTokenizer ?? ofGraph ?? tokenizer.PadId;
        var length = inputs.Ids.Shape()![1] is > 0 and var size
            ? int.CreateSaturating(size)
            : (int?)null;
        var isHarmless =
            inputs.Mask is not null
            && (length is not null || !probe.IsChangedByPadding(limit.Tokens, masked));
        length ??= FindLength(files, stated, limit, isHarmless);
        var padId = isHarmless && !files.IsSiglip ? masked : read;

        var side = files.Json("tokenizer_config.json")["padding_side"].Text()
            ?? stated["direction"].Text();
        if (length is { } all && side is ("left" or "Left") && probe.IsChangedBySide(all, padId))
            throw new InvalidInputException(
                $"The model needs texts that are padded on the left to {all:N0} tokens, but only padding on the right is supported. Export the model with a dynamic sequence length, and set text.padding to longest in a preprocessing file."
            );

        return new(padId, length, isHarmless);
    }

    /// <summary>Writes the padding token into a <c>tokenizer.json</c>.</summary>
    public void WriteTo(JsonNode file, ModelConfiguration files) =>
        file["padding"] = JsonSerializer.SerializeToNode(
            new
            {
                strategy = "BatchLongest",
                direction = "Right",
                pad_id = PadId,
                pad_type_id = 0,
                pad_token = files.SpecialToken("pad") ?? "[PAD]",
            }
        );

    /// <summary>Some configurations have -1, a list, or an ID beyond the vocabulary.</summary>
    private static int? FindGraphPadId(ModelConfiguration files, TextTokenizer tokenizer) =>
        files.Model["pad_token_id"] is { Kind: JsonValueKind.Number } value
        && value.Integer() is >= 0 and var id
        && id < tokenizer.VocabularySize
            ? id
            : null;

    private static int? FindLength(
        ModelConfiguration files,
        ConfigValue stated,
        (int Tokens, string? Source) limit,
        bool isHarmless
    )
    {
        var settings = files.Settings.Text;
        var strategy = stated["strategy"];
        var length = strategy.Kind is JsonValueKind.Object ? strategy["Fixed"].Integer() : null;

        // Many files keep a fixed length from some earlier call, which Sentence Transformers ignores.
        var isNeeded =
            files.IsSiglip || (length > 0 && !isHarmless && files.Text("modules.json") is null);
        if (settings?.Padding is "longest" || (settings?.Padding is null && !isNeeded))
            return null;
        if (settings?.Padding is not null || length is not > 0)
            return limit.Tokens;

        return limit.Source is null || settings?.MaxTokens is not null
            ? length
            : Math.Min(length.Value, limit.Tokens);
    }
}
