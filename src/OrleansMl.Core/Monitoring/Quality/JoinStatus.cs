namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>What became of one outcome.</summary>
public enum JoinStatus
{
    /// <summary>Its row already had an outcome.</summary>
    Repeated,

    /// <summary>Its row is not stored, or cannot be scored against it.</summary>
    Unknown,

    /// <summary>It was counted.</summary>
    Joined,

    /// <summary>It replaced a different outcome.</summary>
    Corrected,

    /// <summary>It was counted, but cannot become a training row; see <see cref="JoinContext.ExpectsInputs"/>.</summary>
    WithoutInputs,

    /// <summary>It names another label than its row's version predicts.</summary>
    Mismatched,
}
