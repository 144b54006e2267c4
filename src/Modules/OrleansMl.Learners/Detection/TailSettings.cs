namespace OrleansMl.Learners.Detection;

/// <summary>The parameters of the two tails of one statistic.</summary>
/// <param name="Weight">Each tail's fraction of the false alarm rate.</param>
/// <param name="Resolution">The least scale of the tail, in units of the noise.</param>
/// <param name="Reach">How far one block can extend the tail, in units of its scale. This limits the effect of an outlier.</param>
/// <param name="Caution">Widens the scale while there are few blocks, which cannot yet reveal a heavy tail; about that number of blocks.</param>
internal readonly record struct TailSettings(
    double Weight,
    double Resolution,
    double Reach,
    double Caution
);
