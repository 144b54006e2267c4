using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Security;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Search;

namespace OrleansMl.Services.Flows;

/// <summary>Finds the resources without which a flow fails: those that a step uses, unless an earlier step or a trigger supplies them.</summary>
internal sealed class FlowUsages(IGrainFactory grains, FlowSteps steps)
{
    // Replaces the values that only a run knows. Nearly all of them are names.
    private static readonly JsonElement StandIn = JsonSerializer.SerializeToElement(
        "run-time-value"
    );

    private static readonly ResourceKind[] ReadableKinds =
    [
        ResourceKind.Model,
        ResourceKind.Dataset,
        ResourceKind.FeatureView,
        ResourceKind.Labeling,
    ];

    /// <param name="user">The flow, or one of its runs.</param>
    /// <param name="text">The flow's document.</param>
    /// <param name="parameters">The values that a run overrides.</param>
    public async Task<List<ResourceUsage>> FindAsync(
        Dependent user,
        string text,
        IReadOnlyDictionary<string, string>? parameters,
        CancellationToken cancellationToken
    )
    {
        if (!FlowDocument.TryParse(text, out var plan, out _))
            return [];

        var calls = plan
            .Steps.SelectMany(step =>
                Render(step, plan, parameters)
                    .Select(document =>
                        (Step: step, Document: document, Uses: ListUses(step, document))
                    )
            )
            .ToList();
        var producers = calls
            .SelectMany(
                call => call.Uses.Where(use => use.Access is ResourceAccess.Store),
                (call, use) => (call.Step.Name, Use: use)
            )
            .Distinct()
            .ToLookup(each => (each.Use.Kind, each.Use.Name), each => each.Name);

        List<ResourceUsage> usages = [];
        foreach (var (step, document, uses) in calls)
        {
            var read = uses.FindAll(use => use.Access is not ResourceAccess.Store);
            usages.AddRange(
                read.Where(use => !IsSupplied(step, use))
                    .Select(use => ResourceUsage.Needing(user, use))
            );
            if (step.Document.Do is TrainStep.Kind or SearchWork.Kind)
                usages.AddRange(
                    (await ListInheritedEncodersAsync(document, read, cancellationToken)).Select(
                        encoder => new ResourceUsage(user, ResourceKind.Model, $"{encoder}")
                    )
                );
        }

        return usages;

        bool IsSupplied(PlannedStep step, ResourceUse use) =>
            use.IsOptional
            || (
                use.Kind is ResourceKind.Dataset
                && plan.Document.Triggers.Any(trigger => trigger.Dataset == use.Name)
            )
            || producers[(use.Kind, use.Name)]
                .Any(producer => producer != step.Name && plan.From(producer).Contains(step.Name));
    }

    /// <summary>Returns a step's document for each of its items, as far as they are known before a run.</summary>
    private static List<string> Render(
        PlannedStep step,
        FlowPlan plan,
        IReadOnlyDictionary<string, string>? parameters
    )
    {
        if (step.Document.With is not { } template)
            return [];

        try
        {
            var values = StepValues.Of(plan, parameters);
            IEnumerable<StepValues> perItem = step.Document.ForEach?.ToJson(name =>
                Find(values, name)
            )
                is { ValueKind: JsonValueKind.Array } items
                ? items.EnumerateArray().Select(item => values.With("item", item))
                : [values];
            return
            [
                .. perItem.Select(known => template.Write(name => Find(known, name))).Distinct(),
            ];
        }
        catch (InvalidInputException)
        {
            // A parameter is missing, but a run can still supply it.
            return [template.Write(_ => StandIn)];
        }

        static JsonElement Find(StepValues values, string name) =>
            values.Has(name) ? values.Find(name) : StandIn;
    }

    private List<ResourceUse> ListUses(PlannedStep step, string document)
    {
        try
        {
            return [.. steps.GetUses(step.Document.Do, document)];
        }
        catch (InvalidInputException)
        {
            // The stand-in does not fit its key, so any name in the document may be needed.
            return
            [
                .. from name in ResourceUsage.FindNames(document)
                from kind in ReadableKinds
                select ResourceUse.Read(kind, name),
            ];
        }
    }

    /// <summary>Lists the encoders of the versions that a step fine-tunes. Its document does not have to name them.</summary>
    private async Task<List<ModelVersionId>> ListInheritedEncodersAsync(
        string document,
        List<ResourceUse> read,
        CancellationToken cancellationToken
    )
    {
        List<ModelVersionId> encoders = [];
        foreach (var parts in ResourceUsage.FindNames(document).Select(name => name.Split('@')))
        {
            if (
                !read.Exists(use => use.Kind is ResourceKind.Model && use.Name == parts[0])
                || !ResourceName.IsValid(parts[0])
            )
                continue;

            var model = grains.GetGrain<IModelGrain>(parts[0]);
            if (
                await model.ResolveAsync(parts.ElementAtOrDefault(1) ?? "", cancellationToken) is
                { } number
            )
                encoders.AddRange(
                    (await model.GetVersionAsync(number, cancellationToken))?.Lineage.Encoders ?? []
                );
        }

        return encoders;
    }
}
