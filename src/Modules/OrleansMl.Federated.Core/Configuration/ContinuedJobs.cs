using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Keeps growth, held-out devices and the default comparison from jobs that silos of the previous release have run, or may run.</summary>
public static class ContinuedJobs
{
    /// <param name="known">The spec of the job being changed, or null.</param>
    /// <exception cref="ConflictException">The previous release would misread the job.</exception>
    public static FederatedSpec Apply(FederatedSpec spec, FederatedSpec? known, bool isUpgradeOpen)
    {
        if (isUpgradeOpen && TableFeatures.Grows(spec.Model))
            throw Conflict("model.input_features", "add features to a version");
        if (isUpgradeOpen && spec.Config.Contains("held_out", StringComparison.Ordinal))
            throw Conflict("evaluation.held_out", "read this key");

        var isEarlier = known is null ? isUpgradeOpen : known.Evaluation?.HeldOut is null;
        return isEarlier && spec.Evaluation is { } evaluation
            ? spec with
            {
                Evaluation = evaluation with { HeldOut = null },
            }
            : spec;

        static ConflictException Conflict(string key, string action) =>
            new(
                $"{key}: silos of the previous release cannot {action}. Upgrade every silo, and then run 'oml upgrade finish'."
            );
    }
}
