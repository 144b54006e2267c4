namespace OrleansMl.Contracts.Training;

/// <summary>The instruction returned to an attempt.</summary>
[GenerateSerializer]
[Alias("oml.AttemptDirective")]
public enum AttemptDirective
{
    /// <summary>Continue training.</summary>
    Continue = 0,

    /// <summary>Stop: the run was cancelled.</summary>
    Cancel = 1,

    /// <summary>Stop: a newer attempt owns the run, and nothing was written.</summary>
    Stale = 2,
}
