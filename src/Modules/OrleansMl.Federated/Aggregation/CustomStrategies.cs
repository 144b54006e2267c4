using OrleansMl.Contracts;
using OrleansMl.Contracts.Extensibility;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Documents;
using OrleansMl.Services.Extensibility;
using OrleansMl.Services.Operations;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Aggregation;

/// <summary>Resolves <c>strategy.type: custom</c> against the strategies that the host registered.</summary>
public sealed class CustomStrategies(IEnumerable<NamedStrategy> registered, SiloExtensions silos)
{
    /// <summary>Validates a job's strategy and fills in its defaults, so that a later deployment cannot change them.</summary>
    internal StrategySpec Resolve(StrategySpec spec)
    {
        if (spec.Name is not { } name)
            return spec;

        // Any silo may come to coordinate the job.
        var lacking = silos.ListSilosWithoutStrategy(name).ToList();
        if (Find(name) is not { } strategy || lacking.Count > 0)
            throw new InvalidInputException(
                $"strategy.name: '{name}' is not registered on {string.Join(", ", lacking.DefaultIfEmpty("this silo"))}. Every silo must add it with AddOrleansMlStrategy. Custom strategies of this silo: {string.Join(", ", registered.Select(other => other.Name).DefaultIfEmpty("none"))}."
            );

        if (spec.Parameters.Keys.Except(strategy.Defaults.Keys).FirstOrDefault() is { } unknown)
            throw new InvalidInputException(
                $"strategy.parameters: '{name}' has no parameter '{unknown}'{(strategy.Defaults.Count > 0 ? NearestName.Hint(unknown, [.. strategy.Defaults.Keys]) : ".")}"
            );

        var resolved = WithDefaults(spec, strategy);
        strategy.Validate(resolved.Parameters);
        return resolved;
    }

    /// <summary>Returns whether the job uses a custom strategy that this silo does not have.</summary>
    internal bool IsMissing(StrategySpec spec) => spec.Name is { } name && Find(name) is null;

    /// <summary>Returns null if the job uses a built-in strategy.</summary>
    internal IServerStrategy? Create(FederatedSpec job, UpdateLayout layout)
    {
        if (job.Strategy.Name is not { } name)
            return null;

        var strategy = registered.First(other => other.Name == name).Strategy;
        return new CustomStrategyAdapter(
            strategy,
            WithDefaults(job.Strategy, strategy),
            layout,
            job.Work.MaxExamples
        );
    }

    private IFederatedStrategy? Find(string name) =>
        registered.FirstOrDefault(other => other.Name == name)?.Strategy;

    private static StrategySpec WithDefaults(StrategySpec spec, IFederatedStrategy strategy) =>
        spec with
        {
            Parameters = spec
                .Parameters.UnionBy(strategy.Defaults, entry => entry.Key)
                .ToDictionary(),
        };
}
