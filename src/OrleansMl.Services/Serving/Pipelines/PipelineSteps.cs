using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Pipelines;

/// <summary>Chooses the model versions of one pipeline version. A step follows its reference only to versions that fit the plan. Thread-safe.</summary>
/// <param name="planned">The versions that the plan was made for.</param>
internal sealed class PipelineSteps(
    PipelinePlan plan,
    IReadOnlyDictionary<ModelStepReference, ModelVersionSnapshot> planned,
    DateTimeOffset savedAt,
    IModelSource source
)
{
    private const int MaxCached = 256;

    private readonly ConcurrentDictionary<
        (ModelStepReference, int, RoutingState),
        VersionChoice
    > _choices = new();

    public PipelinePlan Plan => plan;

    public static string? Explain(VersionChoice choice) =>
        choice.Explain("The pipeline", "To use the new version, save the pipeline again.");

    private int GetPlannedVersion(ModelStepReference step) => planned[step].Id.Version;

    /// <exception cref="UnavailableException">No version fits the step.</exception>
    public async ValueTask<InferenceRoute> RouteAsync(
        ModelStepReference step,
        ModelPredictor models,
        CancellationToken cancellationToken
    )
    {
        var call = new InferenceCall(step.Model, step.Reference) { IsNested = true };
        var route = await models.RouteAsync(call, cancellationToken);
        var choice = await ChooseAsync(
            step,
            route.Snapshot.Model,
            route.Version.Version,
            cancellationToken
        );
        if (choice.Stays)
            return await models.RouteAsync(
                call with
                {
                    Reference = $"{choice.Used}",
                },
                cancellationToken
            );
        return Explain(choice) is { } problem ? throw new UnavailableException(problem) : route;
    }

    public async ValueTask<VersionChoice> ChooseAsync(
        ModelStepReference step,
        ModelSnapshot model,
        int current,
        CancellationToken cancellationToken
    )
    {
        var key = (step, current, RoutingState.Of(model));
        if (_choices.TryGetValue(key, out var known))
            return known;

        var misfit = await FindMisfitAsync(step, current, cancellationToken);
        var former = misfit is null ? null : await FindFormerAsync(step, model, cancellationToken);
        if (_choices.Count >= MaxCached)
            _choices.Clear();
        var choice = new VersionChoice(new(model.Name, current), former ?? current, misfit);
        _choices[key] = choice;
        return choice;
    }

    /// <summary>Lists the current choice of each step whose model and alias exist.</summary>
    public async Task<List<(ModelStepReference Step, VersionChoice Choice)>> ListAsync(
        CancellationToken cancellationToken
    )
    {
        List<(ModelStepReference, VersionChoice)> choices = [];
        foreach (var step in planned.Keys)
        {
            if (
                await source.FindAsync(step.Model, cancellationToken) is { } model
                && VersionReferences.FindServable(model, step.Reference) is { } current
            )
                choices.Add((step, await ChooseAsync(step, model, current, cancellationToken)));
        }
        return choices;
    }

    private async Task<int?> FindFormerAsync(
        ModelStepReference step,
        ModelSnapshot model,
        CancellationToken cancellationToken
    )
    {
        var former = await new FormerVersions(source, model).ListAsync(
            step.Reference,
            savedAt,
            cancellationToken
        );
        foreach (
            var version in former.Append(GetPlannedVersion(step)).Distinct().Where(model.IsServable)
        )
        {
            if (await FindMisfitAsync(step, version, cancellationToken) is null)
                return version;
        }
        return null;
    }

    private async Task<string?> FindMisfitAsync(
        ModelStepReference step,
        int version,
        CancellationToken cancellationToken
    )
    {
        if (version == GetPlannedVersion(step))
            return null;
        if (
            await source.FindVersionAsync(new(step.Model, version), cancellationToken)
            is not { } next
        )
            return "was deleted";

        return plan
            .Nodes.Where(node => node.Model == step)
            .Select(node => FindMisfit(node, planned[step].Signature, next.Signature))
            .FirstOrDefault(misfit => misfit is not null);
    }

    private static string? FindMisfit(PlannedNode node, ModelSignature before, ModelSignature next)
    {
        var outputs = before
            .Outputs.Where(output => node.ModelOutputs.Contains(output.Name))
            .ToList();
        var used = before with
        {
            Inputs = node.ModelInputs,
            Outputs = outputs,
            // A label keeps its meaning when the classes change; a probability or an index does not.
            ClassLabels = outputs.TrueForAll(output => output.Datatype == "BYTES")
                ? []
                : before.ClassLabels,
        };
        return SignatureChanges.Find(
            used,
            next with
            {
                Inputs = [.. next.Inputs.Select(Repacked)],
            }
        );

        // A step rearranges packed columns by name.
        TensorSignature Repacked(TensorSignature input) =>
            node.ModelInputs.FirstOrDefault(each => each.Name == input.Name)
                is { Columns: { } given } packed
            && input.Columns?.All(given.Contains) is true
                ? input with
                {
                    Columns = given,
                    Shape = packed.Shape,
                }
                : input;
    }
}
