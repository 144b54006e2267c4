namespace OrleansMl.Learners.Detection;

/// <summary>What a detector learns from an event.</summary>
internal enum Treatment
{
    Ordinary,

    /// <summary>It can move the forecast, but does not widen the range.</summary>
    Outlier,

    /// <summary>An outlier that has come at the same time on earlier days, and so belongs to the pattern.</summary>
    Recurring,

    /// <summary>An outlier of a size that is too frequent for an alarm.</summary>
    Familiar,

    /// <summary>An error code or an outage, from which nothing is learned.</summary>
    Fault,
}
