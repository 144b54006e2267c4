namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The type of a prediction's outcome; higher is better.</summary>
[GenerateSerializer]
[Alias("oml.OutcomeKind")]
public enum OutcomeKind
{
    /// <summary>0 for failure or 1 for success.</summary>
    Binary = 0,

    /// <summary>Any finite number, for example money earned.</summary>
    Number = 1,
}
