using System.Runtime.CompilerServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;
using static OrleansMl.Services.Features.Inputs.CallerSignatures;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Applies a version's data requirement to the rows that it scores: tables through <see cref="TableJoin"/>, requests through <see cref="RequestJoin"/>.</summary>
internal sealed class InputFeatures(
    IGrainFactory grains,
    FeatureViews views,
    FeatureStore store,
    IModelSource registry,
    ModelSignatures signatures,
    ModelPredictor models,
    IProjects projects
) : IInputFeatures
{
    // An entry lives as long as the version's signature is cached.
    private readonly ConditionalWeakTable<ModelSignature, CallerSignatures> _callers = [];

    public async ValueTask<ModelSignature> OfCallersAsync(
        ModelVersionId version,
        bool withTime,
        CancellationToken cancellationToken
    )
    {
        var callers = await GetCallersAsync(version, cancellationToken);
        return withTime ? callers.WithTime : callers.WithKeys;
    }

    public async Task<RowInputs> OfRowsAsync(
        ModelVersionId version,
        RowSource rows,
        CancellationToken cancellationToken
    )
    {
        var callers = await GetCallersAsync(version, cancellationToken);
        RequireViews(version, callers.Rows.Inputs);

        var planner = new TableJoinPlanner(views, store, callers.Requirement, callers.Rows, rows);
        return new RowInputs(callers.Rows, rows, await planner.PlanAsync(cancellationToken));
    }

    public async ValueTask<(
        InferenceRequest Request,
        long? Snapshot,
        FeatureJoinSummary? Summary,
        IReadOnlyList<CellNote>? Imputed
    )> CompleteAsync(
        ModelVersionId version,
        InferenceRequest request,
        bool isJoined,
        CancellationToken cancellationToken
    )
    {
        var callers = await GetCallersAsync(version, cancellationToken);
        var signature = callers.Model;
        var tensors = request.Inputs.ToDictionary(tensor => tensor.Name);
        var lacking = signature
            .Inputs.Where(input => input.Feature is not null && Lacks(input, tensors, isJoined))
            .ToList();

        long? snapshot = null;
        var join = new RequestJoin(callers.Requirement, signature, tensors, store.MomentOf(null));
        if (lacking.Count > 0)
        {
            RequireViews(version, lacking);
            var served = await store.GetAsync(
                [.. lacking.Select(input => input.Feature!.View)],
                cancellationToken
            );
            snapshot = served.Number;
            foreach (var group in lacking.GroupBy(input => FeatureGroups.KeyOf(input.Feature!)))
            {
                var view = served.Find(group.Key.View);
                if (view.View.Model is { } model)
                    await ComputeAsync(
                        model,
                        view,
                        [.. group],
                        signature,
                        tensors,
                        cancellationToken
                    );
                else
                    join.LookUp(view, [.. group]);
            }
        }

        // Keys and timestamps have served their purpose. Unknown tensors stay, so that validation rejects them by name.
        IReadOnlyList<InferenceTensor> inputs =
        [
            .. signature
                .Inputs.Select(input => tensors.GetValueOrDefault(input.Name))
                .OfType<InferenceTensor>(),
            .. request.Inputs.Where(tensor =>
                !callers.Accepted.Contains(tensor.Name)
                && !tensor.Name.EndsWith(LookupKeys.Suffix, StringComparison.Ordinal)
            ),
        ];
        return (request with { Inputs = inputs }, snapshot, join.Summarize(), join.Imputed);
    }

    private async ValueTask<CallerSignatures> GetCallersAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var signature = await signatures.GetAsync(version, cancellationToken);
        if (_callers.TryGetValue(signature, out var known))
            return known;

        var record = await registry.FindVersionAsync(version, cancellationToken)
            ?? throw new NotFoundException($"Model version {version} was not found.");
        var requirement = await grains.GetRequirementAsync(record, cancellationToken);

        List<string> used =
        [
            .. requirement.Inputs.Select(input => input.Feature?.View).OfType<string>().Distinct(),
        ];

        // The version's training may have replaced the tables of its views.
        if (used.Count > 0)
            await store.CatchUpAsync(record.CreatedAt, cancellationToken);

        var served = await store.GetAsync(used, cancellationToken);
        Dictionary<string, ModelSignature> encoders = [];
        foreach (var view in used.Select(served.Find))
        {
            // A view of a table need not be published yet for this.
            if (view.Published.Dataset is null && view.View.Model is { } encoder)
                encoders[view.Published.Id] = await signatures.GetAsync(encoder, cancellationToken);
        }

        var callers = new CallerSignatures(requirement, signature, encoders);
        _callers.AddOrUpdate(signature, callers);
        return callers;
    }

    /// <summary>Runs the model that computes some features from the rows themselves.</summary>
    private async Task ComputeAsync(
        ModelVersionId model,
        ServedView view,
        List<TensorSignature> inputs,
        ModelSignature signature,
        Dictionary<string, InferenceTensor> tensors,
        CancellationToken cancellationToken
    )
    {
        var asked = await signatures.GetAsync(model, cancellationToken);
        List<InferenceTensor> given = [];
        foreach (var declared in asked.Inputs.Where(input => !input.Optional))
        {
            var input = ModelFeatureView.AsSent(declared, asked, inputs[0].Feature!);
            var own = signature.Inputs.FirstOrDefault(other => ColumnOf(other) == ColumnOf(input));
            var tensor = tensors.GetValueOrDefault(input.Name)
                ?? (own is null ? null : tensors.GetValueOrDefault(own.Name))
                ?? tensors.GetValueOrDefault(ColumnOf(input))
                ?? throw new InvalidInputException(
                    $"Input '{ColumnOf(input)}' is missing; {model} needs it to compute {string.Join(", ", inputs.Select(i => $"'{i.Name}'"))}."
                );
            given.Add(tensor with { Name = declared.Name });
        }
        var response = await models.PredictAsync(
            new InferenceCall(model.Name, $"{model.Version}", Caller: "feature")
            {
                IsNested = true,
            },
            new InferenceRequest { Inputs = given },
            cancellationToken
        );
        foreach (var input in inputs)
        {
            var output = view.View.Outputs[view.View.PlaceOf(input.Feature!.Name)];
            var answer = response.Outputs.First(tensor => tensor.Name == output);
            tensors[input.Name] = answer with
            {
                Name = input.Name,
                // A scalar per row has shape [rows] as an output and [rows, 1] as an input.
                Shape =
                    answer.Shape.Count < input.Shape.Count ? [.. answer.Shape, 1] : answer.Shape,
                Data = answer.Data.ToArray(),
            };
        }
        response.Release();
    }

    private void RequireViews(ModelVersionId version, IEnumerable<TensorSignature> inputs)
    {
        if (projects.Any)
            projects.Require(
                version.Name,
                inputs
                    .Where(input => input.Feature is not null)
                    .Select(input =>
                        ResourceUse.Read(ResourceKind.FeatureView, input.Feature!.View)
                    )
            );
    }

    private static bool Lacks(
        TensorSignature input,
        Dictionary<string, InferenceTensor> tensors,
        bool isJoined
    ) => !tensors.TryGetValue(input.Name, out var sent) || (!isJoined && MissingElements.Any(sent));
}
