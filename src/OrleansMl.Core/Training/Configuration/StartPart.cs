namespace OrleansMl.Core.Training.Configuration;

/// <summary>Selects the weights to copy from the base version.</summary>
public enum StartPart
{
    /// <summary>All compatible weights.</summary>
    All,

    /// <summary>Encoders and combiner only; the heads are reinitialized.</summary>
    Trunk,
}
