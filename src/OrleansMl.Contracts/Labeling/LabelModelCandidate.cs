namespace OrleansMl.Contracts.Labeling;

/// <summary>The cross-validated scores of a label model on the labels from people.</summary>
public sealed record LabelModelCandidate
{
    /// <summary><c>majority</c>, <c>generative</c> or <c>weighted</c>.</summary>
    public required string Model { get; init; }

    /// <summary>The accuracy, from 0 to 1.</summary>
    public required double Accuracy { get; init; }

    /// <summary>The mean negative log-probability of the correct class; lower is better.</summary>
    public required double LogLoss { get; init; }
}
