namespace OrleansMl.Learners.Versions;

/// <summary>A key's sums for another version.</summary>
/// <param name="Slopes">
/// Per term, the part of the old correction that a new input now explains, as a key's constant attribute does. Only a row of the key
/// reveals its value. Null if the key's own samples were used.
/// </param>
internal sealed record CarriedSums(double[] Sums, double[]? Slopes = null);
