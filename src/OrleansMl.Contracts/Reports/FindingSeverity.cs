namespace OrleansMl.Contracts.Reports;

/// <summary>How urgently a finding needs attention.</summary>
public enum FindingSeverity
{
    /// <summary>Worth knowing; no action is required.</summary>
    Info = 0,

    /// <summary>Should be reviewed before the model is deployed.</summary>
    Warning = 1,

    /// <summary>The model or its scores should not be relied on.</summary>
    Critical = 2,
}
