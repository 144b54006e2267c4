using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Search;

namespace OrleansMl.Services.Flows;

/// <summary>
/// Makes the current version champion before a promoting flow trains the next. A model without a champion serves its latest version, so the
/// candidate would otherwise go live unevaluated and have no baseline to beat.
/// </summary>
public sealed class PromotionGatedModels(IGrainFactory grains)
{
    /// <summary>Checks whether a flow has a promotion step.</summary>
    public static bool HasPromotionStep(FlowPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return plan.Steps.Any(step => step.Document.Do == PromoteWork.Kind);
    }

    /// <summary>Pins the served version if a step is about to create a newer one.</summary>
    public async Task KeepAsync(string kind, StepCall call, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (await ModelOfAsync(kind, call.Document, stop) is { } model)
            await grains
                .GetGrain<IModelGrain>(model)
                .KeepChampionAsync(
                    "newer versions must now outperform this version to replace it",
                    call.By,
                    stop
                );
    }

    // The step itself reports document errors.
    private async Task<string?> ModelOfAsync(string kind, string text, CancellationToken stop)
    {
        if (kind == TrainStep.Kind)
            return StoredConfigs.Find(text)?.Model;
        if (
            kind != SearchWork.Kind
            || !Document.TryRead(
                text,
                new DocumentLimits(),
                (SearchDocument read, DocumentParseContext _) => read,
                out var document,
                out _
            )
        )
            return null;
        var data = DatasetReference.Parse(SearchSubject.DatasetOf(document));
        return
            await grains.GetGrain<IDatasetGrain>(data.Name).GetVersionAsync(data.Version, stop)
                is { } dataset
            ? SearchSubject.ModelOf(document, dataset)
            : null;
    }
}
