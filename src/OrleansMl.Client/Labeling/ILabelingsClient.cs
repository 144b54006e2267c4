using OrleansMl.Contracts.Labeling;

namespace OrleansMl.Client.Labeling;

/// <summary>The interface of <see cref="LabelingsClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface ILabelingsClient
{
    /// <inheritdoc cref="LabelingsClient.SaveAsync"/>
    Task<LabelingSnapshot> SaveAsync(
        string labeling,
        string document,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="LabelingsClient.ListAsync"/>
    IAsyncEnumerable<LabelingSummary> ListAsync(
        string? search = null,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="LabelingsClient.GetAsync"/>
    Task<LabelingSnapshot> GetAsync(
        string labeling,
        int? version = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="LabelingsClient.AnalyzeAsync"/>
    Task<LabelingAnalysis> AnalyzeAsync(
        string labeling,
        string? dataset = null,
        int examples = 2,
        string? function = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="LabelingsClient.ApplyAsync"/>
    Task<LabelingResult> ApplyAsync(
        string labeling,
        string? dataset = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="LabelingsClient.DeleteAsync"/>
    Task DeleteAsync(string labeling, CancellationToken cancellationToken = default);
}
