using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Reports;

/// <summary>Keeps a version's reports, and their files, for as long as the version exists.</summary>
[GrainType("model-report")]
internal sealed class ModelReportGrain(
    [PersistentState("model-report", GrainStorageNames.Default)]
        IPersistentState<ModelReportState> storage,
    IArtifactReferences references,
    IGrainContext context,
    ILogger<ModelReportGrain> logger
) : Grain, IModelReportGrain
{
    private readonly DurableState<ModelReportState> _state = new(storage, context, logger);

    private string Version => this.GetPrimaryKeyString();

    // Not the model's own owner: who may read the model could then download the report's rows by their hash.
    private string Owner => $"report/{Version}";

    public Task<IReadOnlyList<ReportSummary>> ListAsync(CancellationToken cancellationToken)
    {
        if (!_state.Exists)
            this.DeactivateWhenUnused(() => !_state.Exists);
        return Task.FromResult<IReadOnlyList<ReportSummary>>(_state.Current.Reports);
    }

    public async Task StoreAsync(
        ReportSummary report,
        bool replace,
        CancellationToken cancellationToken
    )
    {
        // A deletion removes the record before it deletes the reports, so none can be left behind.
        if (
            await GrainFactory.GetGrain<IModelVersionGrain>(Version).GetAsync(cancellationToken)
            is null
        )
            throw new NotFoundException(
                $"Model version {Version} was deleted while its report was computed."
            );

        var stored = _state.Current.Reports;
        if (!replace && stored.Length > 0)
            return;

        await references.AddAsync(Owner, [report.Artifact], cancellationToken);
        await _state.CommitAsync(
            new ModelReportState
            {
                Reports = [report, .. stored.Where(other => other.IsFull != report.IsFull)],
            }
        );
        if (
            Array.Find(stored, other => other.IsFull == report.IsFull) is { } old
            && old.Artifact != report.Artifact
        )
            await references.RemoveAsync(Owner, [old.Artifact], cancellationToken);
    }

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        if (_state.Exists)
            await _state.ClearAsync();
        await references.ReleaseAsync(Owner, cancellationToken);
    }
}
