namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A manual action on a canary.</summary>
[GenerateSerializer]
[Alias("oml.CanaryAction")]
public enum CanaryAction
{
    /// <summary>Advance to the next step now; after the last step, equivalent to <see cref="Promote"/>.</summary>
    Advance = 0,

    /// <summary>Move the alias to the new version now.</summary>
    Promote = 1,

    /// <summary>Route all requests back to the old version now.</summary>
    RollBack = 2,
}
