using OrleansMl.Contracts.Labeling.Manual;

namespace OrleansMl.Client.Labeling;

/// <summary>The interface of <see cref="ManualLabelsClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IManualLabelsClient
{
    /// <inheritdoc cref="ManualLabelsClient.NextAsync"/>
    Task<LabelQueue> NextAsync(
        string labeling,
        int count = 10,
        LabelOrder order = LabelOrder.Active,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ManualLabelsClient.SetAsync"/>
    Task<LabelReceipt> SetAsync(
        string labeling,
        IReadOnlyList<LabelChange> changes,
        string? commandId = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ManualLabelsClient.ReviewAsync"/>
    Task<LabelQueue> ReviewAsync(
        string labeling,
        int count = 10,
        int part = 1,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ManualLabelsClient.GetProgressAsync"/>
    Task<LabelProgress> GetProgressAsync(
        string labeling,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ManualLabelsClient.GetAgreementAsync"/>
    Task<LabelAgreement> GetAgreementAsync(
        string labeling,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ManualLabelsClient.ImportAsync"/>
    Task<LabelReceipt> ImportAsync(
        string labeling,
        string path,
        LabelFileOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ManualLabelsClient.ExportAsync"/>
    Task<long> ExportAsync(
        string labeling,
        string path,
        bool resolved = false,
        CancellationToken cancellationToken = default
    );
}
