namespace OrleansMl.Core.Tracking.Evaluation;

/// <summary>Stores the scorers of experiments.</summary>
public interface IScorerStore
{
    /// <summary>Adds the next version of a scorer.</summary>
    Task<ScorerVersion> RegisterAsync(
        long experimentId,
        string name,
        string definition,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the latest version of each scorer, by name.</summary>
    Task<IReadOnlyList<ScorerVersion>> ListLatestAsync(
        long experimentId,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a scorer's versions, oldest first.</summary>
    Task<IReadOnlyList<ScorerVersion>> ListVersionsAsync(
        long experimentId,
        string name,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes one version, or all for null. Returns false if there was none.</summary>
    Task<bool> DeleteAsync(
        long experimentId,
        string name,
        long? version,
        CancellationToken cancellationToken
    );
}
