namespace OrleansMl.Services.Training.Online;

/// <summary>The effect of a promotion or rollback on an online run.</summary>
/// <param name="Continues">Whether the run continues from the version. Otherwise it pauses.</param>
/// <param name="Description">The effect and its reason, in complete sentences.</param>
public sealed record OnlineEffect(bool Continues, string Description);
