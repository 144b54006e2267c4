namespace OrleansMl.Learners.Versions;

/// <summary>One observation for a <see cref="VersionShift"/>.</summary>
/// <param name="Correction">The key's correction to the old version.</param>
/// <param name="Excess">How much too high the new version is with that correction.</param>
internal sealed record ShiftRow(double[] Terms, double Correction, double Excess, double Weight);
