using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Stages;

/// <summary>
/// Looks up the features that a model's rule version declares, but the served version has dropped. A window is empty in most of a new
/// application's first rows, and could never be learned unless it is still stored.
/// </summary>
internal static class UnusedFeatures
{
    /// <summary>Returns the kept columns with those features.</summary>
    /// <param name="request">The request as it was sent, with its kept columns.</param>
    public static async ValueTask<IReadOnlyList<KeptColumn>> AddAsync(
        IReadOnlyList<KeptColumn> kept,
        InferenceRoute route,
        ModelSignature served,
        InferenceRequest request,
        ModelSignatures signatures,
        IInputFeatures features,
        CancellationToken cancellationToken
    )
    {
        if (!route.Snapshot.Model.Aliases.TryGetValue(RuleAlias.Name, out var number))
            return kept;

        var rule = new ModelVersionId(route.Version.Name, number);
        if (number >= route.Version.Version || signatures.HasNoFeatures(rule))
            return kept;

        var unused = (await signatures.GetAsync(rule, cancellationToken))
            .Inputs.Where(input =>
                input is { Feature: { } feature, Kind: not ColumnKind.Vector }
                && !served.Inputs.Any(own => ColumnOf(own) == ColumnOf(input))
                && feature.Keys.All(key => IsSent(key, served, request))
            )
            .ToList();
        if (unused.Count == 0)
            return kept;

        try
        {
            var found = await features.CompleteAsync(
                rule,
                request,
                isJoined: false,
                cancellationToken
            );
            return
            [
                .. kept,
                .. from input in unused
                let tensor = found.Request.Inputs.First(each => each.Name == input.Name)
                select new KeptColumn(
                    ColumnOf(input),
                    ElementTexts.Of(tensor, input.Kind is ColumnKind.Date)
                ),
            ];
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The prediction does not need them, and their view may be gone.
            return kept;
        }
    }

    private static string ColumnOf(TensorSignature input) => input.Column ?? input.Name;

    private static bool IsSent(string key, ModelSignature served, InferenceRequest request) =>
        request.Inputs.Any(tensor => LookupKeys.ColumnOf(tensor.Name) == key)
        || served.Inputs.Any(input => ColumnOf(input) == key);
}
