using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Models;

/// <summary>
/// Finds the resources that were created for a model and named after it, which a later model of that name would take over. A user's
/// resource can have such a name too, so its content decides.
/// </summary>
internal sealed partial class ModelBelongings(IGrainFactory grains)
{
    /// <summary>Lists the views, datasets and topics, each before what it reads.</summary>
    public async Task<List<ResourceRef>> ListDataAsync(string model, ClusterScan scan)
    {
        List<ResourceRef> views = [];
        List<ResourceRef> sources = [];
        foreach (var view in await scan.ReadAsync<FeatureViewSummary>(CatalogKinds.FeatureView))
        {
            if (TaskViewSources.FindModel(view.Name, view.Description) == model)
                views.Add(new(DeletionKinds.FeatureView, view.Name));
            else if (
                view.Source.Split(' ') is [_, var source]
                && IsWindowsName(view.Name, model, "windows")
                && IsWindowsName(source, model, "events")
            )
            {
                views.Add(new(DeletionKinds.FeatureView, view.Name));
                sources.AddRange(
                    new(DeletionKinds.Dataset, source),
                    new(DeletionKinds.Topic, source)
                );
            }
        }

        foreach (var name in OwnedNames.Of(ResourceKind.Dataset, model))
        {
            var source = (await grains.GetGrain<IDatasetGrain>(name).GetAsync(scan.Token))
                ?.Latest
                ?.Source;
            if (
                source == DatasetSources.Outcomes + model
                || source == DatasetSources.Requests + model
            )
                sources.Add(new(DeletionKinds.Dataset, name));
        }

        var derived = TrainingConfig.JoinedDatasetOf(model);
        List<ResourceRef> rows = await IsDerivedByTrainingAsync(derived, model, scan.Token)
            ? [new(DeletionKinds.Dataset, derived)]
            : [];
        return [.. rows, .. views, .. sources.Distinct()];
    }

    /// <summary>A user can also join rows under this name. Their training then names the dataset, whereas these runs name its source.</summary>
    private async Task<bool> IsDerivedByTrainingAsync(
        string name,
        string model,
        CancellationToken cancellationToken
    )
    {
        var dataset = grains.GetGrain<IDatasetGrain>(name);
        if (await dataset.GetAsync(cancellationToken) is not { } stored)
            return false;

        var isDerived = false;
        foreach (var version in stored.Versions)
        {
            if (await dataset.DescribeVersionAsync(version, cancellationToken) is not { } rows)
                continue;
            if (
                rows.Origin is not { Datasets.Count: > 0, LabelingInputs: null, ScreenedFrom: null }
            )
                return false;
            isDerived |= JoinedRows.AreStripped(rows);
        }

        var versions = grains.GetGrain<IModelGrain>(model);
        foreach (var version in (await versions.GetAsync(cancellationToken))?.Versions() ?? [])
        {
            var lineage = (await versions.GetVersionAsync(version, cancellationToken))?.Lineage;
            if (lineage?.Dataset?.Name != name)
                continue;
            if (lineage.Data?.Source is not { } source || source.Name == name)
                return false;
            isDerived = true;
        }
        return isDerived;
    }

    // The typed API gives these names to the history of a model's windows.
    private static bool IsWindowsName(string name, string model, string part) =>
        WindowsName().Match(name) is { Success: true } match
        && match.Groups["model"].Value == model
        && match.Groups["part"].Value == part;

    [GeneratedRegex(
        "^(?<model>.+)-(?<part>windows|events)-[0-9a-f]{8}$",
        RegexOptions.ExplicitCapture,
        5_000
    )]
    private static partial Regex WindowsName();
}
