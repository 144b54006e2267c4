using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Manual.Ledger;

namespace OrleansMl.Labeling.Manual;

/// <inheritdoc/>
internal sealed class ManualLabeling(
    LabelingWorkspaces workspaces,
    NextRows next,
    LabelWriter writer,
    ReviewQueue review,
    LabelExport export
) : IManualLabeling
{
    public async Task<LabelQueue> NextAsync(
        LabelingCall call,
        LabelOrder order,
        int count,
        CancellationToken cancellationToken
    )
    {
        var workspace = await workspaces.OpenAsync(call, cancellationToken);
        return await next.FindAsync(workspace, order, count, call.Annotator, cancellationToken);
    }

    public async Task<LabelReceipt> SetAsync(
        LabelingCall call,
        LabelChangeRequest request,
        CancellationToken cancellationToken
    )
    {
        var workspace = await workspaces.OpenAsync(call, cancellationToken);
        return await writer.SetAsync(workspace, request, call.Annotator, cancellationToken);
    }

    public async Task<LabelQueue> ReviewAsync(
        LabelingCall call,
        int count,
        int part,
        CancellationToken cancellationToken
    )
    {
        var workspace = await workspaces.OpenAsync(call, cancellationToken);
        return await review.FindAsync(workspace, count, part, cancellationToken);
    }

    public async Task<LabelProgress> GetProgressAsync(
        LabelingCall call,
        CancellationToken cancellationToken
    )
    {
        var workspace = await workspaces.OpenAsync(call, cancellationToken);
        var labels = await workspaces.ReadLabelsAsync(workspace, cancellationToken);
        return await DedicatedThread.RunAsync(
            () => ProgressCounts.Of(labels, workspace.Dataset.Id.ToString()),
            cancellationToken
        );
    }

    public async Task<LabelAgreement> GetAgreementAsync(
        LabelingCall call,
        CancellationToken cancellationToken
    )
    {
        var workspace = await workspaces.OpenAsync(call, cancellationToken);
        var labels = await workspaces.ReadLabelsAsync(workspace, cancellationToken);
        return await DedicatedThread.RunAsync(
            () => AgreementStatistics.Of(labels.Entries.Select(labels.MarksOf)),
            cancellationToken
        );
    }

    public async Task<LabelReceipt> ImportAsync(
        LabelingCall call,
        TableRequest table,
        LabelImportOptions options,
        CancellationToken cancellationToken
    )
    {
        var workspace = await workspaces.OpenAsync(call, cancellationToken);
        return await writer.ImportAsync(workspace, table, options, cancellationToken);
    }

    public async Task<IAsyncEnumerable<byte[]>> ExportAsync(
        LabelingCall call,
        bool isResolved,
        CancellationToken cancellationToken
    )
    {
        var workspace = await workspaces.OpenAsync(call, cancellationToken);
        return export.WriteAsync(workspace, isResolved, cancellationToken);
    }
}
