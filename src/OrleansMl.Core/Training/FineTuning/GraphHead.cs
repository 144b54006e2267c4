namespace OrleansMl.Core.Training.FineTuning;

/// <summary>The values of an imported graph that one head reads: its scores, or the features for its own layer.</summary>
/// <param name="Readout">The source of the values.</param>
/// <param name="Start">The first value.</param>
/// <param name="Width">The number of values.</param>
public sealed record GraphHead(GraphReadout Readout, int Start, int Width)
{
    /// <summary>The graph's layer that the head's own layer replaces and takes its known classes from; otherwise null.</summary>
    public FinalLayer? Replaces { get; init; }

    /// <summary>Creates a head that reads all of a readout.</summary>
    public static GraphHead Of(GraphReadout readout) => new(readout, 0, readout.Width);

    /// <summary>Returns the name of the tensor in which a head's own layer leaves its scores.</summary>
    public static string ScoresOf(string head) => $"heads.{head}.scores";
}
