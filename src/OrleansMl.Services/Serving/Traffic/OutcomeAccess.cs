using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Traffic;
using static System.FormattableString;

namespace OrleansMl.Services.Serving.Traffic;

/// <summary>
/// Decides which cases a caller may speak for. Without <see cref="Permission.Report"/>, its credentials may be shared by all visitors of a
/// web page, so only a prediction's ID proves that a case is its own.
/// </summary>
public sealed class OutcomeAccess(
    AccessPolicy policy,
    PredictionIdSigner signer,
    IClusterUpgrade? upgrade = null
)
{
    /// <summary>Checks whether outcomes that are reported by key may be joined to a call's predictions.</summary>
    /// <remarks>A pipeline's step does not know who called the pipeline.</remarks>
    public bool TrustsKeys(in InferenceCall call) =>
        !call.IsNested && MayReportAny(call.Grant, call.Model);

    /// <summary>Returns why a caller may not report these outcomes, or null if it may. Invalid outcomes are left to <see cref="FeedbackRules"/>.</summary>
    /// <param name="caller">Null for code in a silo.</param>
    public async ValueTask<string?> FindDenialAsync(
        AccessGrant? caller,
        string model,
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken
    )
    {
        if (
            MayReportAny(caller, model)
            || outcomes.Count > FeedbackRules.MaxOutcomes
            || !ResourceName.IsValid(model)
        )
            return null;

        // Silos of the previous release do not sign their IDs.
        var areIdsSigned = upgrade is null || !await upgrade.IsOpenAsync(cancellationToken);
        foreach (var (index, outcome) in outcomes.Index())
        {
            if (FindProblem(model, outcome, areIdsSigned) is { } problem)
                return Invariant(
                    $"outcomes[{index}]{problem}. '{caller!.Name}' may report outcomes only by the prediction IDs that model '{model}' returned. Anything else requires {RolePermissions.DescribeRequired(Permission.Report)}."
                );
        }

        return null;
    }

    /// <summary>Checks the outcomes of the current grain call, if an Orleans client made it.</summary>
    /// <exception cref="AccessRefusedException">The client may not report one of them.</exception>
    public async ValueTask AuthorizeClientAsync(
        string model,
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken
    )
    {
        if (
            await FindDenialAsync(ChangeNotes.Grant, model, outcomes, cancellationToken) is
            { } denial
        )
            throw new AccessRefusedException(denial);
    }

    private bool MayReportAny(AccessGrant? caller, string model) =>
        caller is null || policy.Allows(caller, Permission.Report, ResourceKind.Model, model);

    private string? FindProblem(string model, OutcomeReport? outcome, bool areIdsSigned) =>
        outcome switch
        {
            { Key: not null } => ".key: a key can name anybody's case",
            { Prediction: { IsNone: false } id }
                when areIdsSigned && !signer.IsGenuine(model, id) =>
                $".prediction: {id} is not a signed ID of this model",
            { Prediction: { IsNone: false } id } when !HasOwnId(outcome, id) =>
                ".id: an ID of the caller's choice can name anybody's outcome",
            { Prediction: null or { IsNone: true }, Version: not null } =>
                ": the outcome has no prediction ID",
            _ => null,
        };

    // The clients name an outcome after its prediction and row: Python with a slash, and .NET with a dot.
    private static bool HasOwnId(OutcomeReport outcome, PredictionId id) =>
        outcome.Id is null
        || outcome.Id == id.ToString()
        || outcome.Id == Invariant($"{id}/{outcome.Row}")
        || outcome.Id == Invariant($"{id}.{outcome.Row}");
}
