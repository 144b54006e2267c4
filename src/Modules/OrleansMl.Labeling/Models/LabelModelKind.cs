namespace OrleansMl.Labeling.Models;

/// <summary>A method that combines votes into class probabilities.</summary>
public enum LabelModelKind
{
    /// <summary>Cross-validation on the known labels chooses; without labels, a test of the generative model's assumptions does.</summary>
    Auto,

    /// <summary>Every vote counts the same. A tie goes to the functions that vote on fewer rows.</summary>
    MajorityVote,

    /// <summary>The Dawid-Skene model, which estimates each function's error rates from the votes alone.</summary>
    Generative,

    /// <summary>A logistic regression on the votes, fitted to the known labels.</summary>
    WeightedVote,
}
