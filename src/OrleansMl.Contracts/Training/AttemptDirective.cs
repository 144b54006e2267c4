namespace OrleansMl.Contracts.Training;

/// <summary>The reply to a training attempt's report, which tells the attempt to continue or stop.</summary>
[GenerateSerializer]
[Alias("oml.AttemptDirective")]
public enum AttemptDirective
{
    /// <summary>Continue training.</summary>
    Continue = 0,

    /// <summary>The attempt must stop, because the run was cancelled.</summary>
    Cancel = 1,

    /// <summary>The attempt must stop, because a newer attempt has taken over the run. A report from an outdated attempt is not stored.</summary>
    Stale = 2,
}
