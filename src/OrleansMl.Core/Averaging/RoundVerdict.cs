namespace OrleansMl.Core.Averaging;

/// <summary>Whether a round stays open, or why it closes.</summary>
public enum RoundVerdict
{
    /// <summary>The round still accepts updates.</summary>
    Open,

    /// <summary>All expected updates have arrived.</summary>
    Full,

    /// <summary>The deadline passed with a quorum.</summary>
    Late,

    /// <summary>The deadline passed without a quorum.</summary>
    Short,
}
