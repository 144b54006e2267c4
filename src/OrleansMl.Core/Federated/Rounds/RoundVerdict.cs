namespace OrleansMl.Core.Federated.Rounds;

/// <summary>Whether a round goes on.</summary>
public enum RoundVerdict
{
    /// <summary>More may come.</summary>
    Open,

    /// <summary>All are there.</summary>
    Full,

    /// <summary>Its time is over, and enough are there.</summary>
    Late,

    /// <summary>Its time is over, and too few are there.</summary>
    Short,
}
