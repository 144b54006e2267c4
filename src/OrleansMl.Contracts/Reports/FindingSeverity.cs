namespace OrleansMl.Contracts.Reports;

/// <summary>How urgently a finding needs attention.</summary>
public enum FindingSeverity
{
    /// <summary>The finding is informational and requires no action.</summary>
    Info = 0,

    /// <summary>The finding should be reviewed before the model is deployed.</summary>
    Warning = 1,

    /// <summary>The finding is so serious that the model or its scores should not be relied on.</summary>
    Critical = 2,
}
