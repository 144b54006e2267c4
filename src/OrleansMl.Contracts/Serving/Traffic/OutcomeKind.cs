namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The type of the outcome (reward) that callers report for a prediction. A higher outcome is always better.</summary>
[GenerateSerializer]
[Alias("oml.OutcomeKind")]
public enum OutcomeKind
{
    /// <summary>The outcome is 0 for failure or 1 for success.</summary>
    Binary = 0,

    /// <summary>The outcome is any finite number, such as the money earned.</summary>
    Number = 1,
}
