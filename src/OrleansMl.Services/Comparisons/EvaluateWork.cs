using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Work;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Comparisons;

/// <summary>Evaluates a version against a baseline, by slice.</summary>
public sealed class EvaluateWork(
    IGrainFactory grains,
    ComparedVersions versions,
    BulkCompute compute
)
    : IWork<EvaluateTaskDocument, ModelComparison>,
        IDerivedWork<EvaluateTaskDocument, ModelComparison>,
        IAcceleratedWork<EvaluateTaskDocument>
{
    public const string Kind = "evaluate";

    public static WorkTraits Traits =>
        new()
        {
            SubjectPage = "models/{subject}",
            DeletedWith = DeletionKinds.Model,
            ReadOutcome = WorkOutcome.From<ModelComparison>(result =>
                new(Warnings: result.Warnings)
            ),
        };

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindInputsAsync(
        EvaluateTaskDocument document,
        CancellationToken cancellationToken
    ) => versions.FindAsync(document, "champion", cancellationToken);

    /// <inheritdoc/>
    /// <remarks>A result is stale if its rows have been blocked or unblocked since.</remarks>
    public async Task<bool> IsReusableAsync(
        ModelComparison result,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(result);
        return await BlockedRows.FindWarningAsync(grains, result.Dataset, cancellationToken)
            == result.Warnings?.FirstOrDefault(BlockedRows.IsWarning);
    }

    /// <inheritdoc/>
    public Task<string?> ChooseAcceleratorAsync(
        EvaluateTaskDocument document,
        IReadOnlyList<string> inputs,
        CancellationToken cancellationToken
    ) =>
        compute.ChooseAsync(
            document.Compute?.Accelerator,
            ComparedVersions.ModelsOf(inputs),
            cancellationToken
        );

    /// <inheritdoc/>
    public async Task<ModelComparison> RunAsync(
        WorkContext<EvaluateTaskDocument, ModelComparison> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        await using var slot = await compute.LoadAsync(
            work,
            ComparedVersions.ModelsOf(work.MadeOf),
            stop
        );
        var comparison = await versions
            .InTask(new(work.Id, progress => work.ReportAsync(progress)), slot)
            .CompareAsync(
                work.MadeOf,
                work.Document,
                rows => work.ReportAsync(rows, unit: "rows"),
                stop
            );
        return slot is { Warnings: [_, ..] warnings }
            ? comparison with
            {
                Warnings = [.. comparison.Warnings ?? [], .. warnings],
            }
            : comparison;
    }
}
