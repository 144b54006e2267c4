using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets;
using OrleansMl.Labeling.Manual.Ledger;

namespace OrleansMl.Labeling.Manual;

/// <summary>Manual labeling, for the gateway, the console and <see cref="IManualLabelsGrain"/>, which documents the operations.</summary>
public interface IManualLabeling
{
    /// <inheritdoc cref="IManualLabelsGrain.NextAsync"/>
    Task<LabelQueue> NextAsync(
        LabelingCall call,
        LabelOrder order,
        int count,
        CancellationToken cancellationToken
    );

    /// <inheritdoc cref="IManualLabelsGrain.SetAsync"/>
    Task<LabelReceipt> SetAsync(
        LabelingCall call,
        LabelChangeRequest request,
        CancellationToken cancellationToken
    );

    /// <inheritdoc cref="IManualLabelsGrain.ReviewAsync"/>
    Task<LabelQueue> ReviewAsync(
        LabelingCall call,
        int count,
        int part,
        CancellationToken cancellationToken
    );

    /// <inheritdoc cref="IManualLabelsGrain.GetProgressAsync"/>
    Task<LabelProgress> GetProgressAsync(LabelingCall call, CancellationToken cancellationToken);

    /// <inheritdoc cref="IManualLabelsGrain.GetAgreementAsync"/>
    Task<LabelAgreement> GetAgreementAsync(LabelingCall call, CancellationToken cancellationToken);

    /// <summary>Stores the labels of a file, all or none.</summary>
    Task<LabelReceipt> ImportAsync(
        LabelingCall call,
        TableRequest table,
        LabelImportOptions options,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a CSV file in chunks: one line per label, or with <paramref name="isResolved"/> one per row that has a manual label.</summary>
    Task<IAsyncEnumerable<byte[]>> ExportAsync(
        LabelingCall call,
        bool isResolved,
        CancellationToken cancellationToken
    );
}
