namespace OrleansMl.Core.Serving.Batching;

/// <summary>The reason a batch was closed.</summary>
public enum BatchClosing
{
    /// <summary>The batch reached the policy's row limit, or the next call did not fit.</summary>
    Full,

    /// <summary>No other calls were waiting.</summary>
    Idle,

    /// <summary>The other waiting calls need a different shape or different outputs.</summary>
    Shape,

    /// <summary>The first call reached the policy's maximum batching delay.</summary>
    Delay,

    /// <summary>Waiting longer would have made a call miss its deadline.</summary>
    Deadline,

    /// <summary>The waiting calls were split across concurrent runs.</summary>
    Divided,
}
