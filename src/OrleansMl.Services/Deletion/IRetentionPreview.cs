using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Services.Deletion;

/// <summary>Finds out what a retention policy would delete, before it is stored. Callers check access.</summary>
public interface IRetentionPreview
{
    /// <summary>Lists what would expire in a scope if its policy were replaced, or removed if <paramref name="policy"/> is null.</summary>
    /// <exception cref="Contracts.InvalidInputException">The scope or the policy is invalid.</exception>
    Task<DeletionResult> PreviewAsync(
        ResourceRef scope,
        RetentionPolicy? policy,
        CancellationToken cancellationToken
    );
}
