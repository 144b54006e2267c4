namespace OrleansMl.Contracts.Labeling;

/// <summary>The scores of one candidate label model, cross-validated against the human labels.</summary>
public sealed record LabelModelCandidate
{
    /// <summary>The kind of label model: <c>majority</c>, <c>generative</c> or <c>weighted</c>.</summary>
    public required string Model { get; init; }

    /// <summary>The accuracy, from 0 to 1.</summary>
    public required double Accuracy { get; init; }

    /// <summary>The mean negative log-probability of the correct class; lower is better.</summary>
    public required double LogLoss { get; init; }
}
