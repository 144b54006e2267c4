namespace OrleansMl.Core.Flows;

/// <summary>What can start a flow that is triggered by a model's alerts.</summary>
public enum AlertTriggerKind
{
    /// <summary>A rule of the serving policy.</summary>
    Rule,

    /// <summary>Large drift or many missing values, whether or not they raise an alert.</summary>
    Drift,

    /// <summary>A broken input or feature view.</summary>
    Input,

    /// <summary>Rejected requests.</summary>
    Rejections,

    /// <summary>A high loss or a bias.</summary>
    Quality,

    /// <summary>Labels that look wrong.</summary>
    Labels,

    /// <summary>Rows that continuous training holds back, or updates that do not help.</summary>
    Retraining,
}
