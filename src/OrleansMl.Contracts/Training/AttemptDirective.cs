using System.ComponentModel;

namespace OrleansMl.Contracts.Training;

/// <summary>Tells a training attempt whether to continue or stop. The attempt receives this value in reply to its reports.</summary>
[GenerateSerializer]
[Alias("oml.AttemptDirective")]
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AttemptDirective
{
    /// <summary>Continue training.</summary>
    Continue = 0,

    /// <summary>The attempt must stop, because the run was cancelled.</summary>
    Cancel = 1,

    /// <summary>The attempt must stop, because a newer attempt has taken over the run. A report from an outdated attempt is not stored.</summary>
    Stale = 2,
}
