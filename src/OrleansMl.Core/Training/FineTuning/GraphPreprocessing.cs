using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>The graph inputs that a decoded image or a tokenized text fills.</summary>
/// <param name="Values">The input for the pixels or token IDs.</param>
/// <param name="Mask">The input for the attention mask, if there is one.</param>
/// <param name="TypeIds">The input for the token types, if there is one.</param>
/// <param name="PadId">The ID of the padding token; null for an image.</param>
public sealed record GraphPreprocessing(
    TensorSignature Values,
    TensorSignature? Mask,
    TensorSignature? TypeIds,
    int? PadId
)
{
    /// <summary>The input for the tokens' labels, which a task adds for training; otherwise null.</summary>
    public TensorSignature? Labels { get; init; }

    /// <summary>Whether the labels have their own length, instead of belonging to the tokens.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasSeparateLabels { get; init; }

    /// <summary>Returns the inputs that exist, in this order.</summary>
    public IReadOnlyList<TensorSignature> Tensors() =>
        [.. new[] { Values, Mask, TypeIds, Labels }.OfType<TensorSignature>()];

    /// <summary>Returns whether the graph takes token sequences of any length.</summary>
    public bool HasVariableLength() => PadId is not null && Values.Shape[1] < 0;
}
