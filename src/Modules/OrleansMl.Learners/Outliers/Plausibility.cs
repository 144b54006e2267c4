namespace OrleansMl.Learners.Outliers;

/// <summary>How a key treats an event.</summary>
internal enum Plausibility
{
    Plausible,

    /// <summary>The event counts little or nothing.</summary>
    Limited,

    /// <summary>The event confirms that the key has moved to another level.</summary>
    NewLevel,
}
