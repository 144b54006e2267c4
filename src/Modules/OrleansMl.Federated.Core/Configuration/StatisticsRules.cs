using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Rounds.Strategies;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Decides whether a job updates the running statistics of batch normalization, which only a plain mean aggregates correctly.</summary>
public static class StatisticsRules
{
    /// <summary>Returns what devices train, with frozen statistics if the job would distort them and does not say otherwise.</summary>
    public static ModelTuning Apply(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        var tuning = ModelTuning.FromJson(spec.Model.Tuning);
        return tuning.FreezeStatistics is null && FindDistortion(spec) is not null
            ? tuning with
            {
                FreezeStatistics = true,
            }
            : tuning;
    }

    /// <summary>Returns a clause that says how the job's settings distort the statistics, or null if they do not.</summary>
    public static string? FindDistortion(FederatedSpec spec) =>
        spec switch
        {
            { Privacy: not null } => "differential privacy clips them and adds noise",
            { Secure: not null } => "secure aggregation clips their changes to secure.value_range",
            { Strategy.Type: FedNova.Type or QFedAvg.Type or FedBuff.Type } =>
                $"{spec.Strategy.Type} does not compute their mean",
            { Update.Encoding: UpdateEncoding.TopK or UpdateEncoding.RandomMask } =>
                "update.encoding sends only some of them",
            { Screening.MaxNorm: > 0 } => "screening.max_norm limits their changes",
            _ => null,
        };
}
