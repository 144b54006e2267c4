using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Tasks.Segmentation;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>An input of an imported graph, and the features that fill it.</summary>
/// <param name="Tensor">The input as callers see it.</param>
/// <param name="Features">The number of consecutive inputs of the plan whose values it takes.</param>
/// <param name="RowShape">The dimensions of one row in training.</param>
/// <param name="IsChannelsFirst">Whether it takes an image as channels × height × width.</param>
public sealed record GraphInput(
    TensorSignature Tensor,
    int Features,
    IReadOnlyList<long> RowShape,
    bool IsChannelsFirst
)
{
    /// <summary>The tensors in which the graph looks up an embedding for each element. Only reports list them, to differentiate there.</summary>
    public IReadOnlyList<string> Embeddings { get; init; } = [];

    /// <summary>The graph inputs behind an image file or a text; null if the tensor reaches the graph unchanged.</summary>
    public GraphPreprocessing? Preprocessing { get; init; }

    /// <summary>How the rows of a tensor column are stored; null for other features. <see cref="RowShape"/> is then the largest shape.</summary>
    public TensorTransform? Layout { get; init; }

    /// <summary>Whether only the loss reads it, so that the served model does not take it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLossOnly { get; init; }

    /// <summary>The second text of a pair as callers see it; null if the input takes a single value.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TensorSignature? Pair { get; init; }

    /// <summary>Returns the tensors that callers send.</summary>
    public IReadOnlyList<TensorSignature> Served() => Pair is null ? [Tensor] : [Tensor, Pair];

    /// <summary>Returns whether it takes a task's tokens and labels in training.</summary>
    public bool IsEncoded() => Preprocessing?.Labels is not null;

    /// <summary>Returns whether it takes the class indices of a segmentation mask.</summary>
    public bool IsMask() => Tensor.Name == SemanticSegmentation.MaskInput;

    /// <summary>Returns the names of the graph inputs that it fills.</summary>
    public IEnumerable<string> TensorNames() =>
        (Preprocessing?.Tensors() ?? [Tensor]).Select(tensor => tensor.Name);

    /// <summary>Returns whether it fills a graph input.</summary>
    public bool Fills(string tensor) => TensorNames().Contains(tensor);

    /// <summary>Returns whether the graph takes floating-point numbers here, so that gradients exist.</summary>
    public bool IsContinuous() => Tensor.Datatype is "FP32" or "FP64";

    /// <summary>Returns whether its own gradient is meaningful: it takes floating-point numbers that are neither a mask nor token IDs.</summary>
    public bool HasGradients() => IsContinuous() && !IsAttentionMask() && Embeddings.Count == 0;

    /// <summary>Returns whether integrated gradients can explain it, directly or through its embeddings.</summary>
    public bool HasAttributions() => HasGradients() || Embeddings.Count > 0;

    /// <summary>Returns whether it marks the tokens that count, as in Hugging Face models.</summary>
    public bool IsAttentionMask() => IsAttentionMask(Tensor.Name);

    /// <summary>Returns whether an input's name is that of an attention mask.</summary>
    internal static bool IsAttentionMask(string name) =>
        name.EndsWith("attention_mask", StringComparison.Ordinal);

    /// <summary>Returns a value that every such input accepts: 1 for an attention mask, and otherwise 0.</summary>
    public int NeutralValue() => IsAttentionMask() ? 1 : 0;
}
