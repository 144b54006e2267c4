namespace OrleansMl.Updates.Secure;

/// <summary>The masks to remove from a masked sum.</summary>
/// <param name="Survivors">The devices whose updates are in the sum, in ascending order.</param>
/// <param name="Masks">The survivors' self masks and their pairwise masks with dropped devices, each with the sign that cancels it.</param>
public sealed record UnmaskPlan(IReadOnlyList<long> Survivors, IReadOnlyList<MaskKey> Masks);
