using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Models.Outputs;

/// <summary>One logical output of a model, and the tensors that carry it.</summary>
/// <param name="Value">The predicted value. For a classifier without a label tensor, this is the same tensor as <see cref="Probabilities"/>.</param>
public sealed record ModelOutput(OutputKind Kind, TensorSignature Value)
{
    /// <summary>The class probabilities (N×C), or the probability of true (N); null if there are none.</summary>
    public TensorSignature? Probabilities { get; init; }

    /// <summary>The classes in the order of the probabilities; empty if the signature does not list them.</summary>
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>The name of the predicted value.</summary>
    public string Name => Value.Name;

    /// <summary>Whether the model returns the predicted class as well as the probabilities.</summary>
    public bool IsLabeled => Probabilities is not null && Probabilities.Name != Name;
}
