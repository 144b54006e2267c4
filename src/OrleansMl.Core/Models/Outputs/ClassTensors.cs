using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Models.Outputs;

/// <summary>The tensors of a response that hold a classifier's predictions. At least one of them is set.</summary>
/// <param name="Label">The predicted class of each row; null if the highest score decides.</param>
/// <param name="Scores">One score per class, or the probability of the second class if <paramref name="IsBinary"/> is set.</param>
/// <param name="Classes">The classes in the order of the scores.</param>
/// <param name="IsBinary">Whether each row has one score for two classes.</param>
public readonly record struct ClassTensors(
    InferenceTensor? Label,
    InferenceTensor? Scores,
    IReadOnlyList<string> Classes,
    bool IsBinary
);
