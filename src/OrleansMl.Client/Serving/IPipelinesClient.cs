using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Serving;

/// <summary>The interface of <see cref="PipelinesClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IPipelinesClient
{
    /// <inheritdoc cref="PipelinesClient.ListAsync"/>
    IAsyncEnumerable<ModelSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="PipelinesClient.SaveAsync"/>
    Task<ModelVersionSnapshot> SaveAsync(
        string pipeline,
        string document,
        int? expected = null,
        string? commandId = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="PipelinesClient.ValidateAsync"/>
    Task<ModelSignature> ValidateAsync(
        string document,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="PipelinesClient.GetAsync"/>
    Task<ModelVersionSnapshot> GetAsync(
        string pipeline,
        string? reference = null,
        CancellationToken cancellationToken = default
    );
}
