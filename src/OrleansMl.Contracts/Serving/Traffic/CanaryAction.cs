namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A manual action on a canary.</summary>
[GenerateSerializer]
[Alias("oml.CanaryAction")]
public enum CanaryAction
{
    /// <summary>
    /// Advance the canary to its next traffic step now. On the last step, advancing has the same effect as <see cref="Promote"/>.
    /// </summary>
    Advance = 0,

    /// <summary>Promote the new version now, so that it takes over the old version's alias, such as <c>champion</c>.</summary>
    Promote = 1,

    /// <summary>Route all requests back to the old version now.</summary>
    RollBack = 2,
}
