using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Work;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Comparisons;

/// <summary>Evaluates a version against a baseline, by slice.</summary>
public sealed class EvaluateWork(IGrainFactory grains, ComparedVersions versions)
    : IWork<EvaluateDocument, ModelComparison>,
        IDerivedWork<EvaluateDocument, ModelComparison>
{
    public const string Kind = "evaluate";

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindInputsAsync(
        EvaluateDocument document,
        CancellationToken cancellationToken
    ) => versions.FindAsync(document, "champion", cancellationToken);

    /// <inheritdoc/>
    /// <remarks>A result is stale if its rows have been blocked or unblocked since.</remarks>
    public async Task<bool> IsThereAsync(
        ModelComparison result,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(result);
        return await BlockedRows.FindWarningAsync(grains, result.Dataset, cancellationToken)
            == result.Warnings?.FirstOrDefault(BlockedRows.IsWarning);
    }

    /// <inheritdoc/>
    public Task<ModelComparison> RunAsync(
        WorkContext<EvaluateDocument, ModelComparison> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        return versions.CompareAsync(
            work.MadeOf,
            work.Document,
            rows => work.ReportAsync(rows, unit: "rows"),
            stop
        );
    }
}
